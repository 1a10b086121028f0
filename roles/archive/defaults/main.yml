archive_packages: [python3-cryptography, python3-psycopg2, openssh-client, rsync,
                   poppler-utils, poppler-data, catdoc, tnef, python3-chardet, python3-olefile, python3-striprtf,
                   python3-xlrd]
archive_path: /srv/mail-archive
archive_probe_domain: ""
archive_retention: {}
archive_second_copy: {}
archive_head_command: ""
archive_auditors: []
archive_forward: {}
archive_directory_user: mail_reader
archive_former_keys: []
