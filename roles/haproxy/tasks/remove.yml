# First, because an interrupted removal is resumed only while the files of the next task exist.
- name: Remove the package, which stops both instances
  ansible.builtin.apt:
    name: haproxy
    state: absent
    purge: true
  when: not haproxy_keep_package

- name: Remove both instances
  ansible.builtin.import_tasks: configure.yml
  vars: {__haproxy_state: absent}
