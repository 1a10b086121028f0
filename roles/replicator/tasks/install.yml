- name: Install the Python package that our programs share
  ansible.builtin.import_role:
    name: node_library

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ replicator_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: replicator_packages is not subset(ansible_facts['packages'] | default({}))

- name: Create the directory of the replicator's package
  ansible.builtin.file:
    path: /usr/local/lib/ha-mail/ha_mail_replicator
    state: directory
    owner: root
    group: root
    mode: '0755'

# One task for each file would take a minute on a slow control node, so only those that differ are copied.
- name: Compare the installed modules
  ansible.builtin.find:
    paths: /usr/local/lib/ha-mail/ha_mail_replicator
    patterns: '*.py'
    get_checksum: true
  register: __replicator_installed

- name: Install the package
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /usr/local/lib/ha-mail/ha_mail_replicator/
    owner: root
    group: root
    mode: '0644'
  # Only *.py files, without what Python has compiled on the control node.
  loop: "{{ query('ansible.builtin.fileglob', role_path ~ '/../../node/ha_mail_replicator/*.py') | sort }}"
  loop_control:
    label: "{{ item | basename }}"
  when: >-
    ['/usr/local/lib/ha-mail/ha_mail_replicator/' ~ item | basename, lookup('ansible.builtin.file', item, rstrip=false) | checksum]
    not in __replicator_installed.files | map(attribute='path') | zip(__replicator_installed.files | map(attribute='checksum')) | map('list')

- name: Remove the modules of the previous release
  ansible.builtin.command:
    argv: "{{ ['rm', '-f'] + __replicator_old_modules | map('regex_replace', '^', '/usr/local/lib/ha-mail/ha_mail_replicator/') | list }}"
    removes: /usr/local/lib/ha-mail/ha_mail_replicator/waiting.py

- name: Install the programs
  ansible.builtin.copy:
    src: "{{ role_path }}/../../node/bin/{{ item }}"
    dest: /usr/local/lib/ha-mail/{{ item }}
    owner: root
    group: root
    mode: '0755'
  loop: [replicator, migrate-mailboxes]

- name: Use renewed certificates between the mailservers
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/replicator
    owner: root
    group: root
    mode: '0755'
