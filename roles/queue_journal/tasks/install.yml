- name: Install the Python package that our programs share
  ansible.builtin.import_role:
    name: node_library

- name: Create the directory of the journal's package
  ansible.builtin.file:
    path: /usr/local/lib/ha-mail/ha_mail_journal
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Install the package
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /usr/local/lib/ha-mail/ha_mail_journal/
    owner: root
    group: root
    mode: '0644'
  # Only *.py files, without what Python has compiled on the control node.
  loop: "{{ query('ansible.builtin.fileglob', role_path ~ '/../../node/ha_mail_journal/*.py') | sort }}"
  loop_control:
    label: "{{ item | basename }}"

- name: Install the program, and have it use renewed certificates
  ansible.builtin.copy:
    src: "{{ lookup('ansible.builtin.first_found', [role_path ~ '/../../node/bin/' ~ item.key, item.key]) }}"
    dest: "{{ item.value }}"
    owner: root
    group: root
    mode: '0755'
  loop: "{{ {'queue-journal': '/usr/local/lib/ha-mail/queue-journal', 'tls-reload': '/etc/ha-mail/tls/reload.d/queue-journal'} | dict2items }}"
  loop_control:
    label: "{{ item.value }}"
