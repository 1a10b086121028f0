- name: Configure the queue replication service
  ansible.builtin.copy:
    content: |
      {{ __queue_journal_settings | combine(__queue_journal_far_settings if queue_journal_far_members else {},
                                            __queue_journal_archive_settings if queue_journal_archive else {})
         | to_nice_json }}
    dest: /etc/ha-mail/queue-journal.json
    owner: root
    group: root
    mode: '0644'

# Postfix comes later on a new machine, for it accepts nothing without this.
- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: '0755'
  loop: [/var/spool/postfix, /etc/systemd/system/postfix.service.d]

- name: Configure the units
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "/etc/systemd/system/{{ 'postfix.service.d/queue-journal.conf' if item == 'postfix.conf' else item }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __queue_journal_units + ['postfix.conf'] }}"
  register: __queue_journal_installed

- name: Start them, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop: "{{ __queue_journal_units | reject('equalto', 'ha-mail-queue-tending.service') | list }}"
  when: not ansible_check_mode or __queue_journal_installed is not changed

- name: Find changes that the running queue replication service has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-queue-journal.service
    files: [/etc/ha-mail/queue-journal.json, /etc/systemd/system/ha-mail-queue-journal.service, /usr/local/lib/ha-mail/queue-journal]
    since: start
  register: __queue_journal_outdated
  changed_when: __queue_journal_outdated.files | length > 0
  notify: Restart ha-mail-queue-journal

- name: Find changes that the running replay service has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-queue-replay.service
    files: [/etc/ha-mail/queue-journal.json, /etc/systemd/system/ha-mail-queue-replay.service, /usr/local/lib/ha-mail/queue-journal]
    since: start
  register: __queue_journal_replay_outdated
  changed_when: __queue_journal_replay_outdated.files | length > 0
  notify: Restart ha-mail-queue-replay
