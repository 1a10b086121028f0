- name: Install the packages of the prober
  ansible.builtin.apt:
    name: "{{ prober_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when: prober_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the prober program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [prober]

- name: Create the user of the prober
  ansible.builtin.user:
    name: ha-mail-prober
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin
  register: __prober_user
