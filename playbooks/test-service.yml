# Runs the tests of the whole service (tests/e2e/outside) on the host `outside`, against the service VIPs.
# Lab only: they create mail and a Sieve script in the lab's accounts.
#   ansible-playbook playbooks/test-service.yml [-e "test_service_args='-k sieve'"]
- name: Test the service from outside
  hosts: outside
  gather_facts: false
  tasks:
    - name: Create the directory of the tests
      ansible.builtin.file:
        path: /root/e2e
        state: directory
        mode: '0700'

    - name: Copy the tests
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /root/e2e/
        mode: '0644'
      loop:
        - ../tests/e2e/outside/
        - ../plugins/module_utils/_health/mail_clients.py
        - ../plugins/module_utils/_health/served_certificate.py

    - name: Trust the service's certificate
      ansible.builtin.import_tasks: tasks/trust-service.yml
      vars: {__trust_file: /root/e2e/ca.crt}

    - name: Correct the import in the copied module
      ansible.builtin.replace:
        path: /root/e2e/served_certificate.py
        regexp: ansible_collections\.mail\.ha\.plugins\.module_utils\._health\.
        replace: ''

    - name: Write the settings of the tests
      ansible.builtin.copy:
        content: "{{ __test_service_site | to_json }}"
        dest: /root/e2e/site.json
        mode: '0600'
      no_log: true
      vars:
        __test_service_site:
          vips: "{{ __client_addresses }}"
          service_name: "{{ mail_service_name }}"
          foreign_domain: "{{ lab_foreign_domain }}"
          size_limit: "{{ postfix_message_size_limit | default(52428800) }}"
          ca_file: /root/e2e/ca.crt
          passwords: "{{ dict(__test_service_files | map('basename') | zip(__test_service_passwords)) }}"
        __test_service_files: >-
          {{ mail_accounts | mail.ha.canonical | rejectattr('enabled', 'defined') | map(attribute='address')
             | map('regex_replace', '^', mail_secrets_dir ~ '/accounts/') | list }}
        __test_service_passwords: "{{ query('mail.ha.secret', *__test_service_files, make=false) }}"

    - name: Save the start time, to search the logs from there
      ansible.builtin.command: date +%s
      register: __test_service_started
      changed_when: false

    - name: Run the tests
      ansible.builtin.command:
        cmd: python3 -m pytest -q -p no:cacheprovider --tb=short --durations=5 --junitxml=junit.xml {{ test_service_args | default('') }}
        chdir: /root/e2e
      environment:
        E2E_SITE: /root/e2e/site.json
      register: __test_service_result
      changed_when: false
      failed_when: false

    - name: Show the result
      mail.ha.show:
        text: "{{ __test_service_result.stdout_lines }}"

    - name: Fail if a test failed
      ansible.builtin.assert:
        that: __test_service_result.rc == 0
        fail_msg: The tests of the service failed; see above.
        quiet: true

- name: Search the logs of the mailservers for the client's address
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Count the lines that name the client
      ansible.builtin.shell: >-
        set -o pipefail; journalctl --quiet --since @{{ hostvars['outside'].__test_service_started.stdout }} -o cat {{ item.0 }}
        | grep -cF '{{ item.1 }}'
      args:
        executable: /bin/bash
      loop: "{{ __test_service_daemons | product(__test_service_clients) }}"
      vars:
        __test_service_daemons:
          - -t postfix/smtpd -t postfix/submission/smtpd -t postfix/submissions/smtpd -t postfix/postscreen
          - -t dovecot
        __test_service_clients: "{{ [hostvars['outside'].lab_wan_address, hostvars['outside'].lab_wan_address6 | default('')] | select }}"
      register: __test_service_lines
      changed_when: false
      failed_when: __test_service_lines.stdout == ''

- name: Check the logs of all mailservers together
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that each daemon logged the client's own address
      ansible.builtin.assert:
        that:
          - groups['mailservers'] | map('extract', hostvars, ['__test_service_lines', 'results', index, 'stdout']) | map('int') | sum > 0
        fail_msg: >-
          No line of "journalctl {{ item.item.0 }}" on any mailserver names the client {{ item.item.1 }}. Is the PROXY header sent and understood?
        quiet: true
      loop: "{{ hostvars[groups['mailservers'][0]].__test_service_lines.results }}"
      loop_control:
        index_var: index
        label: "{{ item.item.1 }} in {{ item.item.0 }}"
