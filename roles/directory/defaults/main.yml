directory_packages:
  - python3-argon2
  - python3-bcrypt
  - python3-passlib
  - python3-psycopg2
directory_port: 5432
directory_ca_file: /etc/ha-mail/tls/ca.crt
directory_socket_directory: /run/postgresql
directory_reader_connections: 80
directory_reader_timeout: 5s
directory_writer_connections: 10
directory_writer_timeout: 30s
directory_timeout: 60
directory_removed_mailbox_days: 30
directory_adopt_stores: ""
directory_reader_previous_password: ''
directory_webmail_password: ""
directory_spare_password: ''
