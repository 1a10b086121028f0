# Removes one lab (LAB=name) completely, also after an interrupted start or removal.
- name: Remove the lab
  hosts: localhost
  gather_facts: false
  vars_files: [../lab/vars.yml]
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: List the containers and networks of this lab
      ansible.builtin.command: "{{ lab_podman }} {{ item }}"
      loop:
        - ps --all --quiet --no-trunc --filter label=ha-mail-lab={{ lab_name }}
        - network ls --quiet --filter label=ha-mail-lab={{ lab_name }}
      register: __lab_left
      changed_when: false

    - name: Remove the containers
      ansible.builtin.command: "{{ lab_podman }} rm --force --time 0 --volumes {{ __lab_left.results[0].stdout_lines | join(' ') }}"
      when: __lab_left.results[0].stdout_lines | length > 0
      changed_when: true

    - name: Remove the control groups that share the CPUs between the nodes
      ansible.builtin.command: find {{ lab_processors_group }} -type d -delete
      when: lab_processors_group is exists
      changed_when: true
      # The last processes of a node may take a moment to go.
      register: __lab_shares
      until: __lab_shares is success
      retries: 10
      delay: 1

    - name: Remove the networks
      ansible.builtin.command: "{{ lab_podman }} network rm --force {{ __lab_left.results[1].stdout_lines | join(' ') }}"
      when: __lab_left.results[1].stdout_lines | length > 0
      changed_when: true

    - name: Remove the lab's routes
      ansible.builtin.command: ip route del unreachable {{ item }}
      loop: "{{ [lab_range, lab_range6 | default('')] | select }}"
      register: __lab_route
      changed_when: __lab_route.rc == 0
      failed_when: __lab_route.rc != 0 and 'No such process' not in __lab_route.stderr

    - name: Remove the lab's secrets and the directory that stands for shared storage
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ [mail_secrets_dir, lab_store | default('')] | select }}"
