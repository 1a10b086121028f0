- name: Check that clamd answers (see journalctl -u clamav-daemon -u clamav-freshclam)
  ansible.builtin.command: /usr/local/lib/ha-mail/check-clamav ping
  register: __clamav_health
  changed_when: false
  until: __clamav_health.rc == 0
  retries: 60
  delay: 2
