# Where the objectives do not ask for it any more. Postfix knows that already.
- name: Check whether queue replication is installed
  ansible.builtin.stat:
    path: /etc/ha-mail/queue-journal.json
  register: __queue_journal_there

- name: Remove queue replication
  when: __queue_journal_there.stat.exists
  block:
    - name: Stop queue replication
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, disable, --now, "{{ item }}"]
        # An earlier release has no replay service.
        removes: /etc/systemd/system/{{ item }}
      loop: "{{ __queue_journal_units | reject('equalto', 'ha-mail-queue-tending.service') | reverse | list }}"

    - name: Remove its files, copies of others included
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: >-
        {{ __queue_journal_units | map('regex_replace', '^', '/etc/systemd/system/') | list
           + ['/etc/systemd/system/postfix.service.d/queue-journal.conf', '/etc/ha-mail/tls/reload.d/queue-journal', '/usr/local/lib/ha-mail/queue-journal',
              '/usr/local/lib/ha-mail/ha_mail_journal', '/var/lib/ha-mail-queue-journal', '/etc/ha-mail/queue-journal.json'] }}

    - name: Reload systemd after removing the units
      ansible.builtin.systemd_service:
        daemon_reload: true
