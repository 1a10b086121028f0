- name: Check the virus scanner
  hosts: mailservers[0]
  gather_facts: false
  vars_files: [vars/main.yml]
  tasks:
    - name: Check, and leave the lab as it was
      block:
        - name: Install ClamAV in a lab that does not have it
          ansible.builtin.include_role:
            name: mail.ha.clamav
          when: not __clamav

        - name: Expect that a virus at the end of the largest message is found
          ansible.builtin.script:
            cmd: scan.py {{ clamav_message_size_limit }}
            executable: python3
          changed_when: false

        - name: Expect that freshclam has never run # noqa: command-instead-of-module
          ansible.builtin.command: systemctl show --value -p ExecMainPID clamav-freshclam.service
          register: __verify_clamav_freshclam
          changed_when: false
          failed_when: __verify_clamav_freshclam.stdout != '0'

        - name: Expect that the health check notices a killed clamd # noqa: command-instead-of-module
          ansible.builtin.shell: systemctl kill -s KILL clamav-daemon; /usr/local/lib/ha-mail/check-clamav ping
          register: __verify_clamav_killed
          changed_when: true
          failed_when: "'journalctl -u clamav-daemon' not in __verify_clamav_killed.stderr"

        - name: Expect that clamd restarts
          ansible.builtin.include_role:
            name: clamav
            tasks_from: health
      always:
        - name: Remove ClamAV from a lab that did not have it
          ansible.builtin.include_role:
            name: clamav
            tasks_from: remove
          when: not __clamav

    - name: Expect that the removal has stopped clamd
      ansible.builtin.command: pgrep -x clamd
      register: __verify_clamav_left
      changed_when: false
      failed_when: __verify_clamav_left.rc != 1
      when: not __clamav
