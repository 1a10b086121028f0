# The archive's files and their owner stay: only expiry and erasure delete mail.
- name: Remove the archive's service and the auditors' access
  ansible.builtin.import_tasks: configure.yml
  vars: {__archive_state: absent}
