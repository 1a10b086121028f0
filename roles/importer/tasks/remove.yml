# One command: the program decides whether it may go, so it has to outlast its settings.
- name: Remove the importer and its records, unless accounts wait for their cut-over
  ansible.builtin.shell:
    cmd: |
      set -e
      /usr/local/lib/ha-mail/import-mail uninstall
      rm /etc/ha-mail/import.json /usr/local/lib/ha-mail/import-mail
    removes: /etc/ha-mail/import.json
