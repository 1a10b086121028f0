- name: Deploy the backup programs
  mail.ha.deploy:
    packages: "{{ backup_packages }}"
    groups: [{name: ha-mail-tls}]
    users:
      # The home is not backup_path, because it cannot change while the user has processes.
      # The group lets it present the node's certificate to the replicators.
      - {name: ha-mail-backup, home: /var/lib/ha-mail-backup, shell: /usr/sbin/nologin, groups: [ha-mail-tls]}
    programs: [backup, backup-check-key, backup-health]
    files:
      - path: >-
          {{ ['/etc/ha-mail/backup', '/var/lib/ha-mail-backup', '/var/lib/ha-mail-backup/.ssh',
              backup_path, backup_path ~ '/present'] | map('normpath') | unique(case_sensitive=true) }}
        state: directory
        owner: ha-mail-backup
        group: ha-mail-backup
        mode: '0700'
      - path: /etc/ha-mail/backup/
        template: [settings.json.j2, dovecot.conf.j2, pg_service.conf.j2]
        group: ha-mail-backup
        mode: '0640'
        secret: true
    units:
      - name: ha-mail-backup-log.service
        state: unmanaged
        restart_on: [/etc/ha-mail/backup/*, /usr/local/lib/ha-mail/backup]
        restart_handler: Restart ha-mail-backup-log
    watch: [/etc/ha-mail/backup/archive.key, /var/lib/ha-mail-backup/.ssh/id_ed25519]

- name: Create the SSH key for remote repositories
  ansible.builtin.command:
    argv: [runuser, -u, ha-mail-backup, --, ssh-keygen, -q, -t, ed25519, -N, '', -C, "ha-mail backups of {{ inventory_hostname }}",
           -f, /var/lib/ha-mail-backup/.ssh/id_ed25519]
    creates: /var/lib/ha-mail-backup/.ssh/id_ed25519
  when: backup_places | map(attribute='repository') | select('match', 'sftp:') | list | length > 0

# For a repository that was created after the rotation had added it to the others.
- name: Add the new key to the repositories
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/backup-check-key --add
    stdin: "{{ backup_archive_key }}"
  register: __backup_key_added
  changed_when: __backup_key_added.stdout != ''
  no_log: true
  when: backup_adds_key

# Not with deploy, which hides why the validator of a secret file refuses it.
- name: Install the key of the repositories, if it opens them
  ansible.builtin.template:
    src: archive.key.j2
    dest: /etc/ha-mail/backup/archive.key
    owner: root
    group: ha-mail-backup
    mode: '0640'
    validate: /usr/local/lib/ha-mail/backup-check-key %s
  diff: false # no_log would also hide the reason of a refusal

- name: Start WAL archiving, backups and restore tests
  mail.ha.deploy:
    files:
      - {path: /etc/systemd/system/, template: ha-mail-backup-log.service.j2}
      - {path: /etc/systemd/system/, template: [ha-mail-backup.service.j2, ha-mail-backup.timer.j2]}
      - {path: /etc/systemd/system/, template: [ha-mail-prove-restore.service.j2, ha-mail-prove-restore.timer.j2]}
    units:
      - name: ha-mail-backup-log.service
        restart_on: [/etc/ha-mail/backup/archive.key, /etc/systemd/system/ha-mail-backup-log.service]
        restart_handler: Restart ha-mail-backup-log
      - {name: [ha-mail-backup.timer, ha-mail-prove-restore.timer]}
