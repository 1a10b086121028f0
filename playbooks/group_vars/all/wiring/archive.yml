__archive_site: "{{ mail_archive | default({}, true) }}"
__archived: "{{ __archive_site.enabled | default(false) | bool }}"
# With two sites it may be a host of the other inventory. Not from __backups: read through hostvars, that is undefined.
__archive_host: >-
  {{ __archive_site.host | default('', true) or __archive_candidates | sort | first | default('') if __archived else '' }}
__archive_candidates: >-
  {{ groups['backups'] | default([])
     | reject('in', groups['mailservers'] | default([]) + groups['databases'] | default([])) | list }}
__is_archive_host: "{{ __archive_host == inventory_hostname }}"
archive_sources: "{{ __mailservers + __far_mailservers }}"
archive_journal_port: "{{ mail_ports.queue_journal }}"
archive_directory_hosts: "{{ directory_hosts }}"
archive_directory_port: "{{ mail_ports.postgresql }}"
archive_directory_user: "{{ __directory_reader }}"
archive_directory_password: "{{ directory_reader_password }}"
archive_dovecot_port: "{{ mail_ports.doveadm }}"
archive_dovecot_password: "{{ dovecot_backup_password }}"
archive_secret: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/archive') if __archived else '' }}"
archive_former_keys: >-
  {{ query('mail.ha.secret', mail_secrets_dir ~ '/archive_former_keys', optional=true) | map('split', ',') | flatten }}
archive_probe_domain: "{{ prober_domain }}"
archive_path: "{{ __archive_site.path | default('/srv/mail-archive', true) }}"
archive_retention: "{{ __archive_site.retention | default({}, true) }}"
archive_second_copy: "{{ __archive_site.second_copy | default({}, true) }}"
archive_head_command: "{{ __archive_site.head_command | default('', true) }}"
archive_auditors: "{{ __archive_site.auditors | default([], true) }}"
archive_forward: "{{ __archive_site.forward | default({}, true) }}"

# For the audit trail, unless -e person names somebody else.
__audit_person: >-
  {{ awx_user_name | default('', true) or lookup('ansible.builtin.env', 'SUDO_USER')
     or lookup('ansible.builtin.pipe', 'id -un 2>/dev/null || id -u') }}

__archive_registers:
  - groups: [mailservers]
    enabled: "{{ __archived }}"
    alerts: [archive]
  - groups: [backups]
    enabled: "{{ __is_archive_host }}"
    commands:
      - name: archive
        # Not there: mail.ha.site has not run since the archive was turned on.
        argv: [sh, -c, "[ ! -e /usr/local/lib/ha-mail/archive ] || exec /usr/local/lib/ha-mail/archive status 2>&1"]
        remedy: See "journalctl -u ha-mail-archive", and run mail.ha.check_archive.
