- name: Deploy queue replication
  mail.ha.deploy:
    state: "{{ __queue_journal_state | default('present') }}"
    removes: /etc/ha-mail/queue-journal.json
    programs: [queue-journal]
    files:
      - {path: /etc/ha-mail/, template: queue-journal.json.j2}
      # Of earlier releases; the service notices a renewed certificate.
      - {path: /etc/ha-mail/tls/reload.d/queue-journal, state: absent}
      # Postfix may not be installed yet, because it accepts no mail without this service.
      - {path: [/var/spool/postfix, /etc/systemd/system/postfix.service.d], state: directory}
      - path: /etc/systemd/system/
        template:
          - ha-mail-queue-journal.socket.j2
          - ha-mail-queue-journal.service.j2
          - ha-mail-queue-replay.service.j2
          - ha-mail-queue-tending.service.j2
          - ha-mail-queue-tending.timer.j2
      - {path: /etc/systemd/system/postfix.service.d/queue-journal.conf, template: postfix.conf.j2}
      - path: [/usr/local/lib/ha-mail/ha_mail_journal, /var/lib/ha-mail-queue-journal]
        state: absent
        purge: true
        when: "{{ __queue_journal_state | default('') == 'absent' }}"
    units:
      - {name: ha-mail-queue-journal.socket}
      - name: ha-mail-queue-journal.service
        restart_on:
          - /etc/ha-mail/queue-journal.json
          - /etc/systemd/system/ha-mail-queue-journal.service
          - /usr/local/lib/ha-mail/queue-journal
      - name: ha-mail-queue-replay.service
        restart_on:
          - /etc/ha-mail/queue-journal.json
          - /etc/systemd/system/ha-mail-queue-replay.service
          - /usr/local/lib/ha-mail/queue-journal
      - {name: ha-mail-queue-tending.timer}
