- name: Deploy Dovecot's health service, login guard and timers
  mail.ha.deploy:
    programs: >-
      {{ ['deleted-limit', 'dovecot-health', 'dovecot-health-probe', 'dovecot-orphans', 'expired-mailboxes',
          'login-guard', 'mailbox-repair'] + (['junk-learning'] if dovecot_internet else []) }}
    files:
      - {path: /usr/local/lib/ha-mail/, src: directory-homing, mode: '0755'}
      - {path: /etc/ha-mail/, template: deleted-limit.json.j2}
      - {path: /etc/ha-mail/, template: login-guard.key.j2, mode: '0600', secret: true}
      - path: /etc/systemd/system/
        src:
          - ha-mail-deleted-limit.service
          - ha-mail-expired-mailboxes.timer
          - ha-mail-homing.timer
          - ha-mail-orphans.service
          - ha-mail-orphans.timer
          - ha-mail-repair.timer
      - path: /etc/systemd/system/
        template:
          - ha-mail-dovecot-health.service.j2
          - ha-mail-dovecot-health.socket.j2
          - ha-mail-expired-mailboxes.service.j2
          - ha-mail-homing.service.j2
          - ha-mail-login-guard.service.j2
          - ha-mail-repair.service.j2
    units:
      - {name: ha-mail-dovecot-health.socket}
      - name: ha-mail-dovecot-health.service
        state: unmanaged
        restart_on: [/usr/local/lib/ha-mail/dovecot-health, /etc/systemd/system/ha-mail-dovecot-health.service]
      - name: ha-mail-login-guard.service
        restart_on:
          - /etc/ha-mail/login-guard.key
          - /etc/systemd/system/ha-mail-login-guard.service
          - /usr/local/lib/ha-mail/login-guard
      - name: ha-mail-deleted-limit.service
        restart_on:
          - /etc/ha-mail/deleted-limit.json
          - /etc/systemd/system/ha-mail-deleted-limit.service
          - /usr/local/lib/ha-mail/deleted-limit
      - {name: [ha-mail-orphans.timer, ha-mail-homing.timer, ha-mail-repair.timer, ha-mail-expired-mailboxes.timer]}
      - {name: ha-mail-junk-learning.timer, when: "{{ dovecot_internet }}"}
  register: __dovecot_helpers
  # A Dovecot that has just been reloaded may hold the health port for a moment.
  until: __dovecot_helpers is success
  retries: 5
  delay: 1

# Dovecot uses these files until it has been reloaded.
- name: Remove what only Internet mail needs
  mail.ha.deploy:
    state: absent
    removes: "{{ __dovecot_junk_spool }}"
    files:
      - {path: ["{{ __dovecot_junk_spool }}", /etc/dovecot/junk.sieve, /etc/dovecot/openssl.conf]}
      - {path: [/etc/systemd/system/ha-mail-junk-learning.service, /etc/systemd/system/ha-mail-junk-learning.timer]}
    units:
      - {name: [ha-mail-junk-learning.timer, ha-mail-junk-learning.service]}
  when: not dovecot_internet
