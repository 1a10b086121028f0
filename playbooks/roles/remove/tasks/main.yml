# Removes those of remove_roles that are off and may still be installed, unless remove_when is false.
# remove_always ignores the node's records.
- name: Remove roles that are off
  ansible.builtin.include_role:
    name: "{{ __remove_role }}"
    tasks_from: remove
  loop: "{{ remove_roles if remove_always | default(false) else remove_roles | select('in', __removable) }}"
  vars:
    __removable: "{{ __site_configuration['remove'] }}"
  loop_control:
    loop_var: __remove_role
  when: remove_when | default(true)
