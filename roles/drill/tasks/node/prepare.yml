# Puts the fault's script on one node, __drill_node, and prepares the node if the fault needs it.
- name: Note the node for the cleanup
  ansible.builtin.set_fact:
    __drill_hit: "{{ (__drill_hit + [__drill_node.name]) | unique }}"

- name: Remove the files of an earlier drill
  ansible.builtin.file:
    path: /run/ha-mail-drill
    state: absent
  delegate_to: "{{ __drill_node.name }}"

- name: Create the drill's directory
  ansible.builtin.file:
    path: /run/ha-mail-drill
    state: directory
    mode: '0700'
  delegate_to: "{{ __drill_node.name }}"

- name: Write the fault's script
  ansible.builtin.template:
    src: fault.sh.j2
    dest: /run/ha-mail-drill/fault.sh
    mode: '0700'
  delegate_to: "{{ __drill_node.name }}"

# The drill undoes the preparation at its end. If it was killed, the node does so itself, later.
- name: Schedule the undoing
  ansible.builtin.command:
    argv: [systemd-run, --quiet, --collect, --unit=ha-mail-drill-restore, /bin/sh, -c,
           "sleep {{ __drill_longest }}; exec /bin/bash /run/ha-mail-drill/fault.sh restore"]
  delegate_to: "{{ __drill_node.name }}"
  changed_when: true
  when: __drill_prepare | length > 0

- name: Install the fault's packages
  ansible.builtin.apt:
    name: "{{ __drill_packages }}"
    install_recommends: false
    update_cache: true
  delegate_to: "{{ __drill_node.name }}"
  when: __drill_packages | length > 0

- name: Prepare the node
  ansible.builtin.command: /bin/bash /run/ha-mail-drill/fault.sh prepare
  delegate_to: "{{ __drill_node.name }}"
  changed_when: true
  when: __drill_prepare | length > 0
