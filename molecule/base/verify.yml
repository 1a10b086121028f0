- name: Check that the nodes match the inventory
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  tasks:
    - name: Read the state of the running system
      ansible.builtin.command: "{{ item }}"
      loop:
        - hostname
        - getent ahosts seat01.{{ mail_internal_domain }}
        - sysctl -n net.ipv4.tcp_retries2
        - /usr/local/lib/ha-mail/check-clock
        - apt-config dump Unattended-Upgrade::Package-Blacklist
        - systemctl is-enabled apt-daily-upgrade.timer
      register: __verify_base
      changed_when: false

    - name: Compare
      ansible.builtin.assert:
        that:
          - __verify_base.results[0].stdout == inventory_hostname
          - mail_seats[0].address in __verify_base.results[1].stdout
          - __verify_base.results[2].stdout == '6'
          # In a container that has no time server it is enough that the clock is not wrong.
          - __verify_base.results[3].stdout is search('off by 0|the clock is its host')
          - __verify_base.results[4].stdout is search('postfix')
          - __verify_base.results[5].stdout == 'enabled'

    - name: Ask for the limits of the journal
      ansible.builtin.command: systemd-analyze cat-config systemd/journald.conf
      register: __verify_base_journal
      changed_when: false
      failed_when: "'SystemMaxUse=500M' not in __verify_base_journal.stdout"

- name: Check that a clock without a time server is named
  hosts: ops1
  gather_facts: false
  tasks:
    - name: Pretend that the clock is this node's own
      ansible.builtin.replace:
        path: /etc/default/chrony
        regexp: ' -x'
        replace: ' '
      register: __verify_base_options

    # The lab has none that can be reached. chronyd is not started anew, and steers nothing.
    - name: Look at the clock
      ansible.builtin.command: /usr/local/lib/ha-mail/check-clock
      register: __verify_base_alone
      changed_when: false
      failed_when: __verify_base_alone.rc != 1 or 'the clock follows no time server' not in __verify_base_alone.stdout
      when: "'no time server to compare with' in hostvars[inventory_hostname].__verify_base.results[3].stdout"

- name: Check that an administrator with a key can log in, and that nothing is left of a run that was killed
  hosts: ops1
  gather_facts: true
  tasks:
    - name: Leave a kernel setting as a run does that was killed before its handlers
      ansible.builtin.shell: sysctl -w net.ipv4.tcp_retries2=15 && touch /etc/sysctl.d/60-ha-mail.conf
      changed_when: true

    - name: Apply the role with a key
      ansible.builtin.include_role:
        name: base
      vars:
        base_admin_keys: ["{{ lookup('ansible.builtin.file', ansible_ssh_private_key_file ~ '.pub') }}"]

    - name: Check that the kernel has the setting
      ansible.builtin.command: sysctl -n net.ipv4.tcp_retries2
      register: __verify_base_kernel
      changed_when: false
      failed_when: __verify_base_kernel.stdout != '6'

    - name: Log in as that administrator and become root
      ansible.builtin.command: sudo -n id -u
      vars:
        ansible_user: "{{ base_admin_user | default('mailadmin') }}"
      register: __verify_base_admin
      changed_when: false
      failed_when: __verify_base_admin.stdout != '0'

- name: Check that a former login is closed
  hosts: ops1
  gather_facts: true
  vars:
    __verify_base_keys: ["{{ lookup('ansible.builtin.file', ansible_ssh_private_key_file ~ '.pub') }}"]
    __verify_base_access: sh -c 'find /home -name authorized_key\* -size +0; grep -h NOPASSWD /etc/sudoers.d/ha-mail; true'
  tasks:
    - name: Empty the list as that administrator
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: base
          vars: {ansible_user: mailadmin, ansible_become: true}

        - name: Fail if the role accepted it
          ansible.builtin.fail:
            msg: not refused
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search('this run logs in as mailadmin, .* base_admin_keys is empty')

    - name: Preview an empty list
      ansible.builtin.include_role:
        name: base
        tasks_from: configure
        apply: {check_mode: true}

    - name: Rename the login, with a mistyped key
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: base
          vars: {base_admin_user: postmaster2, base_admin_keys: [sh-ed25519 AAAA]}

        - name: Fail if the role accepted it
          ansible.builtin.fail:
            msg: not refused
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search('invalid key')

    - name: Check that none of these has removed anything
      ansible.builtin.command: "{{ __verify_base_access }}"
      register: __verify_base_left
      changed_when: false
      failed_when: >-
        __verify_base_left.stdout_lines != ['/home/mailadmin/.ssh/authorized_keys', 'mailadmin ALL=(ALL) NOPASSWD: ALL']

    - name: Add the other file that sshd reads
      ansible.builtin.copy:
        content: "{{ __verify_base_keys[0] }}"
        dest: /home/mailadmin/.ssh/authorized_keys2
        mode: '0644'

    - name: Rename the login
      ansible.builtin.include_role:
        name: base
      vars: {base_admin_user: postmaster2, base_admin_keys: "{{ __verify_base_keys }}"}

    - name: Check that only the new one has access
      ansible.builtin.command: "{{ __verify_base_access }}"
      register: __verify_base_left
      changed_when: false
      failed_when: >-
        __verify_base_left.stdout_lines
        != ['/home/postmaster2/.ssh/authorized_keys', 'postmaster2 ALL=(ALL) NOPASSWD: ALL']

    - name: Empty the list as root
      ansible.builtin.include_role:
        name: base

    - name: Check that no login has access
      ansible.builtin.command: "{{ __verify_base_access }}"
      register: __verify_base_left
      changed_when: false
      failed_when: __verify_base_left.stdout != ''

- name: Check that bad input is refused
  hosts: ops1
  gather_facts: true
  tasks:
    - name: Apply the role with a host entry that has no address
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: base
          vars:
            base_hosts: [{name: mail9, fqdn: mail9.nodes.ha.test}]

        - name: Fail if the role accepted it
          ansible.builtin.fail:
            msg: not refused
      rescue:
        - name: Check the error message
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search('Validation of arguments failed') and (ansible_failed_result.argument_errors | join) is search('address')
