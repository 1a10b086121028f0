- name: Install the packages of the password page
  ansible.builtin.apt:
    name: "{{ password_page_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  register: __password_page_installed
  when: password_page_packages is not subset(ansible_facts['packages'] | default({}))

- name: Create the user of the password page
  ansible.builtin.user:
    name: ha-mail-password-page
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the program of the password page
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [password-page]
