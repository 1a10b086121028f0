- name: Use Valkey as the spam filter does
  hosts: mailservers
  gather_facts: false
  vars:
    __verify_login: "AUTH rspamd {{ valkey_client_password }}\n"
  tasks:
    - name: Wait until the node is healthy
      ansible.builtin.command: cat /run/ha-mail-valkey-agent/status
      register: __verify_status
      until: __verify_status.stdout == 'healthy'
      retries: 30
      delay: 2
      changed_when: false

    - name: Write a key that expires, with a script
      ansible.builtin.command:
        cmd: valkey-cli -p {{ valkey_ports.write }}
        stdin: >-
          {{ __verify_login }}EVAL "return redis.call('SETEX', KEYS[1], 120, 1)" 1 verify:{{ inventory_hostname }}
      register: __verify_written
      changed_when: false
      failed_when: __verify_written.stdout_lines != ['OK', 'OK']
      no_log: true

    - name: Expect the keys of all nodes in the local copy
      ansible.builtin.command:
        cmd: valkey-cli -p {{ valkey_ports.read }}
        stdin: "{{ __verify_login }}EXISTS verify:{{ ansible_play_hosts_all | join(' verify:') }}"
      register: __verify_read
      until: __verify_read.stdout_lines == ['OK', ansible_play_hosts_all | length | string]
      retries: 10
      delay: 1
      changed_when: false
      no_log: true

    - name: Expect that a login is needed, and that the spam filter cannot administer the server
      ansible.builtin.command:
        cmd: valkey-cli -p {{ valkey_ports.write }}
        stdin: "DBSIZE\n{{ __verify_login }}CONFIG GET port"
      register: __verify_refused
      changed_when: false
      failed_when: "'NOAUTH' not in __verify_refused.stdout or 'NOPERM' not in __verify_refused.stdout"
      no_log: true

    - name: Expect that a plain mail server does not look like a load balancer
      ansible.builtin.shell: pgrep valkey-proxy && ! pgrep haproxy && ! systemctl is-enabled haproxy
      changed_when: false
      when: not valkey_on_load_balancer
