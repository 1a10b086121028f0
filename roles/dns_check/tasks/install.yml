- name: Install the packages of the DNS check
  ansible.builtin.apt:
    name: "{{ dns_check_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when: dns_check_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the program of the DNS check
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-dns]
