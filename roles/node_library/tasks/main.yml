- name: Create the package's directory
  ansible.builtin.file:
    path: /usr/local/lib/ha-mail/ha_mail
    state: directory
    owner: root
    group: root
    mode: '0755'
  when: __node_library_brought is not defined

- name: Install the package
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /usr/local/lib/ha-mail/ha_mail/
    owner: root
    group: root
    mode: '0644'
  # Only *.py files, without what Python has compiled on the control node.
  loop: "{{ query('ansible.builtin.fileglob', role_path ~ '/../../node/ha_mail/*.py') | sort }}"
  loop_control:
    label: "{{ item | basename }}"
  when: __node_library_brought is not defined

# Several roles include this one before they install their programs.
- name: Remember that the package is installed, so that it is done once per run
  ansible.builtin.set_fact:
    __node_library_brought: true
