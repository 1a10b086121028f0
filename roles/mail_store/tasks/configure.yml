- name: Create the group of the mailboxes
  ansible.builtin.group:
    name: "{{ mail_store_group }}"
    gid: "{{ mail_store_gid }}"

- name: Check whether the user that owns the mailboxes exists
  ansible.builtin.getent:
    database: passwd
    key: "{{ mail_store_user }}"
    fail_key: false

- name: Create the owner of the mailboxes
  ansible.builtin.user:
    name: "{{ mail_store_user }}"
    uid: "{{ mail_store_uid }}"
    group: "{{ mail_store_group }}"
    # Of a user who is at work it cannot be changed.
    home: "{{ (ansible_facts['getent_passwd'][mail_store_user] or {4: mail_store_path})[4] }}"
    shell: /usr/sbin/nologin
    create_home: false

- name: Create directories
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner | default('root') }}"
    group: "{{ item.group | default('root') }}"
    mode: "{{ item.mode | default('0755') }}"
  loop: "{{ __mail_store_directories[__mail_store_kind] }}"
  loop_control:
    label: "{{ item.path }}"

- name: Write the configuration
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __mail_store_files[__mail_store_kind] }}"
  loop_control:
    label: "{{ item.dest }}"
  register: __mail_store_written

# After the configuration that the programs read.
- name: Install the Python programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: "{{ __mail_store_programs[__mail_store_kind] }}"

- name: Install the scripts for GlusterFS
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /usr/local/lib/ha-mail/{{ item }}
    owner: root
    group: root
    mode: '0755'
  loop: [mail-store-guard, mail-store-remedy]
  when: __mail_store_kind == 'glusterfs'
