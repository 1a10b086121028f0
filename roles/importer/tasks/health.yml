# Not whether a cut-over was interrupted: the repair of that may need site.yml.
- name: Check that the importer starts
  ansible.builtin.command: /usr/local/lib/ha-mail/import-mail --help
  changed_when: false
