- name: Install the packages of the importer
  ansible.builtin.apt:
    name: "{{ importer_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: importer_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the program of the importer
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [import-mail]
