# For tests/upgrade-from, on the lab of an earlier commit.
- name: Give the nodes Debian's full package lists
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The image lists only the packages of its own commit, and apt considers those lists current.
    - name: Find the shortened lists
      ansible.builtin.find:
        paths: /var/lib/apt/lists
        patterns: "*_Packages"
      register: __prepare_upgrade_lists

    - name: Remove them
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ __prepare_upgrade_lists.files | map(attribute='path') }}"

    - name: Download the full lists
      ansible.builtin.apt:
        update_cache: true

- name: Install the mail client
  hosts: outside
  gather_facts: false
  tasks:
    - name: Create its directory
      ansible.builtin.file:
        path: /root/upgrade-from
        state: directory
        mode: '0700'

    - name: Copy its files
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: /root/upgrade-from/
        mode: '0644'
      loop:
        - outside/mail_user.py
        - outside/mailbox_snapshot.py
        - ../../plugins/module_utils/_health/mail_clients.py

    - name: Trust the service's certificate
      ansible.builtin.import_tasks: ../../playbooks/tasks/trust-service.yml
      vars:
        __trust_file: /root/upgrade-from/ca.crt
        # This playbook has no wiring beside it.
        __acme_service: "{{ mail_internet | default(false) | bool }}"
        certificates_authority_dir: "{{ mail_secrets_dir }}/ca"
        certificates_further_authorities: []

    # Written once, so that the client still uses the old passwords and the old CA after the upgrade.
    - name: Write its settings
      ansible.builtin.copy:
        content: "{{ __prepare_upgrade_site | to_json }}"
        dest: /root/upgrade-from/site.json
        mode: '0600'
      no_log: true
      vars:
        __prepare_upgrade_files: "{{ query('ansible.builtin.fileglob', mail_secrets_dir ~ '/accounts/*@*') }}"
        __prepare_upgrade_site:
          vips: "{{ mail_service_vips | map(attribute='address') }}"
          service_name: "{{ mail_service_name }}"
          foreign_domain: "{{ lab_foreign_domain }}"
          ca_file: /root/upgrade-from/ca.crt
          accounts: "{{ mail_accounts }}"
          passwords: >-
            {{ dict(__prepare_upgrade_files | map('basename')
                    | zip(query('ansible.builtin.file', *__prepare_upgrade_files))) }}
