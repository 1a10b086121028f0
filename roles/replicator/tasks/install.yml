- name: Install the packages
  ansible.builtin.apt:
    name: "{{ replicator_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: replicator_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [replicator, migrate-mailboxes]

- name: Use renewed certificates between the mailservers
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/replicator
    owner: root
    group: root
    mode: '0755'
