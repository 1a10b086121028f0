- name: Deploy the importer
  mail.ha.deploy:
    packages: "{{ importer_packages }}"
    programs: [import-mail]
    files:
      - {path: "{{ importer_stage }}", state: directory, owner: ha-mail-backup, group: ha-mail-backup, mode: '0700'}
      - {path: /etc/ha-mail/, template: import.json.j2, group: ha-mail-backup, mode: '0640', secret: true}
