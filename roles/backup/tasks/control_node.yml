# A cluster is set up again from the inventory and its secrets, so they have to survive the control node.
- name: Back up the inventory and its secrets, encrypted for the recipients
  # An AWX job has a fresh clone, and would replace the archive with one that lacks the saved firewall configurations.
  when: backup_recipients | length > 0 and awx_job_id is not defined
  vars:
    __backup_packed: "{{ mail_state_dir }}/backups/control-node.tar.age"
  block:
    - name: Create the directory for the packed files
      ansible.builtin.file:
        path: "{{ mail_state_dir }}/backups"
        state: directory
        mode: '0700'
      delegate_to: localhost
      become: false
      run_once: true

    - name: Pack and encrypt the inventory, the secrets and the internal authority
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, role_path ~ '/files/pack-control-node', __backup_packed, backup_recipients | join('\n')] + backup_control_node }}
      register: __backup_pack
      changed_when: "'changed' in __backup_pack.stdout"
      delegate_to: localhost
      become: false
      run_once: true

    - name: Say what is left out
      mail.ha.show:
        text: |-
          NOT in the backup of the control node; copy what the site needs into its inventory:
          {{ __backup_pack.stderr }}
      when: __backup_pack.stderr | default('') | length > 0
      run_once: true

    - name: Keep them with the backups
      ansible.builtin.copy:
        src: "{{ __backup_packed }}"
        dest: "{{ backup_path }}/present/control-node.tar.age"
        owner: ha-mail-backup
        group: ha-mail-backup
        mode: '0600'
      when: not ansible_check_mode
