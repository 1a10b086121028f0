- name: Put an empty machine in the place of lb2
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __converge_root: "{{ playbook_dir }}/../.."
    # A site checks host keys, which this lab does not: here all nodes are known when lb2 burns. Without mitogen, which says other things than ssh.
    __converge_known: "{{ molecule_ephemeral_directory }}/known_hosts"
    __converge_careful: >-
      {{ {'ansible_host_key_checking': true, 'ansible_ssh_common_args': '-o ControlMaster=no -o ControlPath=none -o UserKnownHostsFile=' ~ __converge_known} }}
    __converge_rebuild: >-
      {{ ['env', '-u', 'ANSIBLE_STRATEGY', 'ansible-playbook', '--inventory', 'inventories/lab/hosts.yml', 'playbooks/rebuild-node.yml',
          '--extra-vars', 'node=lb2', '--extra-vars', __converge_careful | to_json] }}
  tasks:
    - name: Make the nodes known
      ansible.builtin.shell: >-
        ssh-keyscan -t ed25519 {{ cluster_gate_nodes | map('extract', hostvars, 'ansible_host') | join(' ') }} >{{ __converge_known }}
      changed_when: true

    - name: Try to rebuild a node that works
      ansible.builtin.command:
        argv: "{{ __converge_rebuild }}"
        chdir: "{{ __converge_root }}"
      register: __converge_refused
      changed_when: false
      failed_when: __converge_refused.rc == 0 or 'lb2 is set up as a node of a cluster, expected a new machine' not in __converge_refused.stdout

    # All nodes of a lab have the keys of its image.
    - name: Put an empty machine in its place, with keys of its own
      ansible.builtin.shell: |
        podman rm --force --time 0 {{ lab_name }}-lb2
        ansible-playbook --inventory inventories/lab/hosts.yml playbooks/lab-up.yml --extra-vars lab_only=lb2
        podman exec {{ lab_name }}-lb2 sh -c 'rm /etc/ssh/ssh_host_* && ssh-keygen -A && systemctl restart ssh'
      args:
        chdir: "{{ __converge_root }}"
      changed_when: true

    - name: Rebuild it, without a word about its key
      ansible.builtin.command:
        argv: "{{ __converge_rebuild }}"
        chdir: "{{ __converge_root }}"
      register: __converge_refused
      changed_when: false
      failed_when: __converge_refused.rc == 0 or 'lb2 shows the ssh host key SHA256:' not in __converge_refused.stdout

    - name: Rebuild it
      ansible.builtin.command:
        argv: "{{ __converge_rebuild + ['--extra-vars', 'host_key=' ~ __converge_refused.stdout | regex_search('SHA256:[A-Za-z0-9+/]+')] }}"
        chdir: "{{ __converge_root }}"
      register: __converge_rebuilt
      changed_when: true

    - name: Show how long it took
      ansible.builtin.debug:
        msg: "{{ __converge_rebuilt.stdout | regex_search('lb2 is in sync and in service again.*') }}"
