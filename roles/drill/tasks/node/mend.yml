- name: Repair the fault
  ansible.builtin.command: /bin/bash /run/ha-mail-drill/fault.sh mend
  delegate_to: "{{ item.name }}"
  loop: "{{ __drill_targets }}"
  loop_control:
    label: "{{ item.name }}"
  register: __drill_mended
  changed_when: true
  failed_when: false
  ignore_unreachable: true

- name: Wait until nodes that cannot be reached have repaired themselves
  ansible.builtin.wait_for:
    timeout: "{{ drill_margin }}"
  when: __drill_mended.results | selectattr('unreachable', 'defined') | selectattr('unreachable') | length > 0

- name: Cancel the scheduled repair
  ansible.builtin.systemd_service:
    name: ha-mail-drill-mend.service
    state: stopped
  delegate_to: "{{ item.name }}"
  loop: "{{ __drill_targets }}"
  loop_control:
    label: "{{ item.name }}"
  register: __drill_disarmed
  # If it has run, it is gone.
  failed_when: __drill_disarmed is failed and 'Could not find' not in __drill_disarmed.msg

- name: Read the times of fault and repair
  ansible.builtin.command: cat /run/ha-mail-drill/begun /run/ha-mail-drill/mended
  delegate_to: "{{ __drill_targets[0].name }}"
  register: __drill_read
  changed_when: false
  failed_when: false

- name: Check that the fault began and was repaired
  ansible.builtin.assert:
    that: __drill_read.stdout_lines | length == 2
    fail_msg: >-
      {{ __drill_targets[0].name }} has not noted when {{ __drill_fault }} began, or when it was repaired; see
      `journalctl -u ha-mail-drill-break -u ha-mail-drill-mend` there.
    quiet: true

- name: Save the times of fault and repair
  ansible.builtin.set_fact:
    __drill_begun: "{{ __drill_read.stdout_lines[0] }}"
    __drill_ended: "{{ __drill_read.stdout_lines[1] }}"
