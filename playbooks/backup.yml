# Makes a backup of everything now. The backup hosts do that by themselves, each hour unless the inventory says otherwise (mail_backups).
#   ansible-playbook -i inventories/mysite playbooks/backup.yml
# The backup of the control node's own files is brought up to date as well.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_one_of: backups:!mailservers:!databases

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Back up everything
  hosts: backups:!mailservers:!databases
  gather_facts: false
  tasks:
    - name: With two sites, check the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: A backup
        site_modes: [active]

    - name: Back up the site's files from the control node
      ansible.builtin.include_role:
        name: backup
        tasks_from: control_node

    # It may have saved the control node's earlier files. `start` joins a running one, whose result is not ours.
    - name: Wait for a backup that has begun already
      ansible.builtin.shell: # noqa: command-instead-of-module
        cmd: >-
          [ "$(systemctl is-active ha-mail-backup.service)" != activating ]
          || systemctl start ha-mail-backup.service || true
      async: 86400
      poll: 2
      changed_when: false
      when: backup_recipients | length > 0 and not ansible_check_mode

    # Without recipients, one that has begun already counts.
    - name: Back up all mail and the directory, which you can watch there with journalctl -fu ha-mail-backup
      ansible.builtin.command: systemctl start ha-mail-backup.service # noqa: command-instead-of-module
      async: 86400
      poll: 5
      changed_when: true
      register: __backup_run
      failed_when: false # the next play says what went wrong
      when: not ansible_check_mode

- name: Show the current backups
  ansible.builtin.import_playbook: show-backups.yml

- name: Check that everything was backed up
  hosts: backups:!mailservers:!databases
  gather_facts: false
  tasks:
    - name: Check that everything was backed up
      ansible.builtin.assert:
        that: __backup_run is skipped or __backup_run.rc | default(1) == 0
        fail_msg: Not everything was backed up by {{ inventory_hostname }}; what is missing stands above, with "!" before it.
        quiet: true
