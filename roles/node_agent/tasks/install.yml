# No Debian packages are needed: Ansible itself already needs Python on the node.
- name: Install the Python package that our programs share
  ansible.builtin.import_role:
    name: node_library

- name: Install the maintenance program, which is also the agent
  ansible.builtin.copy:
    src: "{{ role_path }}/../../node/bin/maintenance"
    dest: /usr/local/lib/ha-mail/maintenance
    owner: root
    group: root
    mode: '0755'
  notify: Restart node_agent
