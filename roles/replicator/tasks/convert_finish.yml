# Last step from the dsync replicator to the one-way one: the copies that differed are united.
- name: Wait until all mailboxes are on two mailservers
  ansible.builtin.import_tasks: filled.yml

- name: Note that the conversion is finished
  ansible.builtin.file:
    path: "{{ __replicator_root | default('') }}/etc/ha-mail/store-conversion"
    state: absent
