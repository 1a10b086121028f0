# On all nodes that were hit in any run. The scripts for repair and cleaning up are not needed any more.
- name: Remove the drill's files
  ansible.builtin.file:
    path: /run/ha-mail-drill
    state: absent
  delegate_to: "{{ item }}"
  loop: "{{ __drill_hit }}"

- name: Look for anything that is left
  ansible.builtin.script: left-behind
  delegate_to: "{{ item }}"
  loop: "{{ __drill_hit }}"
  register: __drill_left
  changed_when: false

- name: Check that nothing is left
  ansible.builtin.assert:
    that: item.stdout_lines | length == 0
    fail_msg: "{{ __drill_sequence | join(' or ') }} has left behind on {{ item.item }}: {{ item.stdout_lines | join(', ') }}; remove it there."
    quiet: true
  loop: "{{ __drill_left.results }}"
  loop_control:
    label: "{{ item.item }}"
