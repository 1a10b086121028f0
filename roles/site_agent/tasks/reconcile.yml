- name: Prepare etcd for the settings
  ansible.builtin.import_tasks: initialize.yml

# Later roles act on the mode, and take an agent that has just started for closed.
- name: Wait for the mode of the site
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
