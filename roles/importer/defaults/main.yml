importer_packages: [python3-imapclient, dovecot-imapd]
importer_stage: /srv/mail-import
importer_relays: false
importer_special_folders: []
