- name: Install the program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [queue-journal]

- name: Install the certificate reload hook
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/queue-journal
    owner: root
    group: root
    mode: '0755'
