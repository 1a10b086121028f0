# Shows which site is active, the mode of each node, and how far the passive site lags. It changes nothing.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Show the sites
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Find a node to ask
      ansible.builtin.import_tasks: tasks/find-site-agent.yml

    - name: Ask all nodes of both sites
      ansible.builtin.command: /usr/local/lib/ha-mail/site status
      delegate_to: "{{ __site_node }}"
      register: __sites_status
      changed_when: false
      check_mode: false

    - name: Show their state
      mail.ha.show:
        text: "{{ __sites_status.stdout }}"
