# The history stays because it cannot be measured again, and the probe accounts because other monitors use them.
- name: Remove the prober
  ansible.builtin.import_tasks: configure.yml
  vars: {__prober_state: absent}
