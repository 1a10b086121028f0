- name: Note the fault for the report of a failure
  ansible.builtin.set_fact:
    __drill_current: "{{ __drill_fault }}"

# The defaults replace what the previous fault has set.
- name: Read the fault's file
  ansible.builtin.include_vars: "{{ item }}"
  loop: [fault_defaults.yml, "faults/{{ __drill_fault }}.yml"]
