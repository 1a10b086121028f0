# tests/e2e/test_filter.py tests the policy.
- name: The health check and the load balancers notice a frozen rspamd
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Check that an ordinary user cannot have mail signed
      ansible.builtin.command: runuser -u nobody -- /usr/local/lib/ha-mail/check-rspamd
      register: __verify_check
      changed_when: false
      failed_when: "'Permission denied' not in __verify_check.stderr"

    - name: Check that rspamd has no TCP port
      ansible.builtin.command: ss --listening --tcp --processes
      register: __verify_check
      changed_when: false
      failed_when: "'sshd' not in __verify_check.stdout or 'rspamd' in __verify_check.stdout"

    - name: Freeze rspamd for a while
      block:
        - name: Freeze it, and run the health check
          ansible.builtin.shell: # noqa: command-instead-of-module
            cmd: systemctl kill --signal=STOP rspamd; /usr/local/lib/ha-mail/check-rspamd
          register: __verify_check
          changed_when: false
          failed_when: "'rspamd: timed out' not in __verify_check.stderr"

        - name: Check that each load balancer has marked the node down
          ansible.builtin.command:
            cmd: socat stdio /run/haproxy/admin.sock
            stdin: show stat
          delegate_to: "{{ item }}"
          loop: "{{ groups['loadbalancers'] }}"
          register: __verify_check
          changed_when: false
          failed_when: __verify_check.stdout is not search('(?m)^smtp,' ~ inventory_hostname ~ ',.*,DOWN')
      always:
        - name: Thaw it
          ansible.builtin.command: systemctl kill --signal=CONT rspamd # noqa: command-instead-of-module
          changed_when: false

    - name: Check the health
      ansible.builtin.include_role:
        name: rspamd
        tasks_from: health
