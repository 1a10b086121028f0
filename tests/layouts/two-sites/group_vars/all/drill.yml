# site_b links to this file.
drill_line_commands:
  cut: "{{ __lab_site_link }} cut"
  restore: "{{ __lab_site_link }} restore"
__lab_site_link: "LAB={{ lab_name }} {{ (__lab_layout | dirname | dirname | dirname ~ '/lab/site-link') | quote }}"
# Lighter than in the main lab: far1 serves all logins alone, and the drill's own playbooks need CPU time too.
ledger_settings:
  rate: 0.5
  poll_interval: 3
  probe_interval: {smtp: 0.5, submission: 2, imap: 2}
  foreign_domain: "{{ lab_foreign_domain }}"
  foreign_maildir: /var/mail/foreign
