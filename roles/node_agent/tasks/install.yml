- name: Install the maintenance program, which is also the agent
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [maintenance]
