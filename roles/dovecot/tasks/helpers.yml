---
# The health service, and the timers that repair what Dovecot does not repair itself. In check mode, units that do not exist yet cannot be
# started.
- name: Start Dovecot's health service and its timers, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop:
    - ha-mail-dovecot-health.socket
    - ha-mail-login-guard.service
    - ha-mail-deleted-limit.service
    - ha-mail-orphans.timer
    - ha-mail-homing.timer
    - ha-mail-repair.timer
    - ha-mail-expired-mailboxes.timer
  when: not ansible_check_mode or __dovecot_placed is not changed and __dovecot_units is not changed
  register: __dovecot_helpers
  # A Dovecot that has just been reloaded may hold the port for a moment.
  until: __dovecot_helpers is success
  retries: 5
  delay: 1

- name: Start the timer that trains rspamd, now and at boot
  ansible.builtin.systemd_service:
    name: ha-mail-junk-learning.timer
    state: started
    enabled: true
  when:
    - dovecot_internet
    - not ansible_check_mode or __dovecot_program.stat.exists and __dovecot_internet_installed is not changed

- name: Remove what Internet mail needs
  ansible.builtin.import_tasks: remove_internet.yml
  when: not dovecot_internet

- name: Find changes that the running ha-mail-dovecot-health has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-dovecot-health.service
    files: [/usr/local/lib/ha-mail/dovecot-health, /etc/systemd/system/ha-mail-dovecot-health.service]
    since: start
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: Restart ha-mail-dovecot-health

- name: Find changes that the running ha-mail-login-guard has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-login-guard.service
    files: [/usr/local/lib/ha-mail/login-guard, /etc/systemd/system/ha-mail-login-guard.service]
    since: start
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: Restart ha-mail-login-guard

- name: Find changes that the running ha-mail-deleted-limit has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-deleted-limit.service
    files:
      - /usr/local/lib/ha-mail/deleted-limit
      - /etc/ha-mail/deleted-limit.json
      - /etc/systemd/system/ha-mail-deleted-limit.service
    since: start
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: Restart ha-mail-deleted-limit
