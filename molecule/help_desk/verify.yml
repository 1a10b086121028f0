- name: Each mail server reaches all others, and admits no client without a node's certificate
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: List the queues
      ansible.builtin.command: ha-mail queue list
      register: __verify_queues
      changed_when: false
      failed_when: __verify_queues.rc != 0 or groups['mailservers'] | reject('in', __verify_queues.stdout) | length > 0

    - name: Lock an account that does not exist
      ansible.builtin.command: ha-mail account lock nobody@beta.test
      register: __verify_unknown
      changed_when: false
      failed_when: __verify_unknown.rc != 1 or 'found no account nobody@beta.test' not in __verify_unknown.stderr

    - name: Run the command without root
      ansible.builtin.command: runuser --user=nobody -- /usr/local/bin/ha-mail status
      register: __verify_user
      changed_when: false
      failed_when: __verify_user.rc != 1 or 'Run this as root' not in __verify_user.stderr

    - name: Send a request without a certificate
      ansible.builtin.command:
        cmd: openssl s_client -quiet -connect {{ mail_address }}:{{ mail_ports.help_desk }}
        stdin: '["status", {}]'
      register: __verify_stranger
      changed_when: false
      failed_when: __verify_stranger.stdout != '' or 'certificate required' not in __verify_stranger.stderr
