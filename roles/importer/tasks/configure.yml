- name: Create the directory for the copy of the old mail
  ansible.builtin.file:
    path: "{{ importer_stage }}"
    state: directory
    owner: ha-mail-backup
    group: ha-mail-backup
    mode: '0700'

- name: Write the settings of the importer
  ansible.builtin.copy:
    content: "{{ __importer_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/import.json
    owner: root
    group: ha-mail-backup
    mode: '0640'
  no_log: true
