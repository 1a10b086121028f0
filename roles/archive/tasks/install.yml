- name: Install the packages of the archive
  ansible.builtin.apt:
    name: "{{ archive_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when: archive_packages is not subset(ansible_facts['packages'] | default({}))

- name: Create the group that may read the node's key
  ansible.builtin.group:
    name: ha-mail-tls
    system: true

- name: Create the user of the archive
  ansible.builtin.user:
    name: ha-mail-archive
    system: true
    home: /var/lib/ha-mail-archive
    create_home: false
    # sshd runs the auditors' command with the shell, and refuses a locked account.
    shell: /bin/sh
    password: '*'
    groups: ha-mail-tls
    append: true

- name: Install the program of the archive
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [archive]
