- name: Read when backups are wanted
  ansible.builtin.command: systemd-analyze calendar {{ backup_times | quote }}
  register: __backup_calendar
  changed_when: false
  check_mode: false
  failed_when: false # the next task fails, and says why

- name: Check that the schedule is valid
  ansible.builtin.assert:
    that: __backup_calendar.rc == 0
    fail_msg: "mail_backups.times: found '{{ backup_times }}', expected hourly, daily, or another time as systemd.time(7) has it, such as '*-*-* 02:30'."
    quiet: true

- name: Create the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: ha-mail-backup
    group: ha-mail-backup
    mode: '0700'
  loop: ["{{ backup_path }}", "{{ backup_path }}/present", /var/lib/ha-mail-backup, /var/lib/ha-mail-backup/.ssh, /etc/ha-mail/backup]

- name: Create the SSH key for remote repositories
  ansible.builtin.command:
    argv: [runuser, -u, ha-mail-backup, --, ssh-keygen, -q, -t, ed25519, -N, '', -C, "ha-mail backups of {{ inventory_hostname }}",
           -f, /var/lib/ha-mail-backup/.ssh/id_ed25519]
    creates: /var/lib/ha-mail-backup/.ssh/id_ed25519
  when: backup_places | map(attribute='repository') | select('match', 'sftp:') | list | length > 0

- name: Install the programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [backup, backup-check-key, backup-health]

# These files contain passwords.
- name: Configure the programs
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/ha-mail/backup/{{ item }}
    owner: root
    group: ha-mail-backup
    mode: '0640'
  loop: [settings.json, dovecot.conf, pg_service.conf]
  no_log: true
  notify: Restart ha-mail-backup-log

- name: Install the key of the repositories, if it opens them
  ansible.builtin.template:
    src: archive.key.j2
    dest: /etc/ha-mail/backup/archive.key
    owner: root
    group: ha-mail-backup
    mode: '0640'
    validate: /usr/local/lib/ha-mail/backup-check-key %s
  diff: false # no_log would also hide the reason of a refusal
  notify: Restart ha-mail-backup-log

- name: Install the units
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop:
    - ha-mail-backup.service
    - ha-mail-backup.timer
    - ha-mail-backup-log.service
    - ha-mail-prove-restore.service
    - ha-mail-prove-restore.timer
  register: __backup_units

- name: Start and enable WAL archiving, backups and restore tests
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop: [ha-mail-backup-log.service, ha-mail-backup.timer, ha-mail-prove-restore.timer]
  # In check mode on a bare node the units do not exist, so they cannot be started.
  when: not ansible_check_mode or __backup_units is not changed

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the log's receiver has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-backup-log.service
    files: [/etc/ha-mail/backup/*, /usr/local/lib/ha-mail/backup, /etc/systemd/system/ha-mail-backup-log.service]
    since: start
  register: __backup_outdated
  changed_when: __backup_outdated.files | length > 0
  notify: Restart ha-mail-backup-log
