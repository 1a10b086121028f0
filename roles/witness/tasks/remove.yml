# For a host that is not in witness_members. The packages stay, and so does the drop-in that keeps their unit stopped.
- name: Check whether a member of the witness etcd is installed
  ansible.builtin.stat:
    path: "{{ __witness_env_file }}"
    get_checksum: false
    get_mime: false
  register: __witness_installed

- name: Remove the former member
  ansible.builtin.include_tasks: uninstall.yml
  when: __witness_installed.stat.exists
