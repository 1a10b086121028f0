__directory_files: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/migrations/*.sql') | sort }}"
__directory_migrations: >-
  {{ dict(__directory_files | map('basename') | zip(query('ansible.builtin.file', *__directory_files, rstrip=false))) }}
# Messages in English, because the modules recognise PostgreSQL's warning about a replica that did not confirm.
__directory_roles: >-
  {{ __directory_logins + ([__directory_spare] if directory_spare_password else [])
     + ([__directory_webmail] if directory_webmail_password else []) }}
__directory_webmail:
  name: mail_webmail
  password: "{{ directory_webmail_password }}"
  connection_limit: 20
  settings: {idle_in_transaction_session_timeout: 10s, search_path: webmail, statement_timeout: 10s}
__directory_spare: >-
  {{ __directory_logins[0] | combine({'name': 'mail_reader_spare', 'password': directory_spare_password,
                                      'member_of': 'mail_reader'}) }}
__directory_logins:
  - name: mail_reader
    password: "{{ directory_reader_previous_password or directory_reader_password }}"
    connection_limit: "{{ directory_reader_connections }}"
    settings:
      default_transaction_read_only: "on"
      idle_in_transaction_session_timeout: 10s
      lc_messages: C
      statement_timeout: "{{ directory_reader_timeout }}"
  - name: mail_writer
    password: "{{ directory_writer_password }}"
    connection_limit: "{{ directory_writer_connections }}"
    settings:
      idle_in_transaction_session_timeout: 60s
      lc_messages: C
      lock_timeout: 10s
      statement_timeout: "{{ directory_writer_timeout }}"
# How the directory is used: as root over this node's socket, whom it takes for mail_reader, which is how Postfix and Dovecot
# ask; and over TLS at whichever node takes writes, which is how accounts are changed.
__directory_ways:
  - name: reading over the socket
    target: host={{ directory_socket_directory }} port={{ directory_port }} user=mail_reader dbname=mail connect_timeout=5
    query: >-
      SELECT (SELECT count(*) FROM mail.active_domains), (SELECT count(*) FROM mail.active_accounts), (SELECT count(*) FROM mail.routes),
      (SELECT count(*) FROM mail.sender_logins), (SELECT count(*) FROM mail.logins)
  - name: writing at the leader
    target: >-
      host={{ directory_hosts | join(',') }} port={{ directory_port }} user=mail_writer dbname=mail connect_timeout=5
      target_session_attrs=read-write sslmode=verify-full sslrootcert={{ directory_ca_file }}
    query: SELECT count(*) FROM mail.schema_migrations
# After read_stores.yml: by mail server, its stores that have mailboxes, or none if it could not be read.
__directory_stores: >-
  {{ dict(__directory_stores_read.results | default([]) | map(attribute='__directory_store_node') | zip(
            __directory_stores_read.results | default([]) | map(attribute='stores') | map('default', none))) }}
