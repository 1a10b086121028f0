- name: Back up the site's files from the control node
  ansible.builtin.import_tasks: control_node.yml
