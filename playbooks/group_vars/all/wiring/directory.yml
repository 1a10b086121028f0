directory_hosts: "{{ __databases | map(attribute='fqdn') | list }}"
directory_port: "{{ mail_ports.postgresql }}"
directory_seats: "{{ mail_seats | mail.ha.members_of_seats(mail_internal_domain) }}"
directory_reader_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/directory_reader') }}"
directory_writer_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/directory_writer') }}"
directory_webmail_password: "{{ webmail_directory_password }}"
# PostgreSQL has one password for a login. During a rotation, lookups use a spare login while mail_reader's is changed.
directory_reader_previous_password: >-
  {{ query('mail.ha.secret', mail_secrets_dir ~ '/directory_reader.previous', optional=true) | join }}
directory_spare_password: >-
  {{ directory_reader_password if directory_reader_previous_password
     else query('mail.ha.secret', mail_secrets_dir ~ '/directory_reader.next', optional=true) | join }}
__directory_reader: "{{ 'mail_reader_spare' if directory_reader_previous_password else 'mail_reader' }}"
# Only the active site changes the directory. The passive one has a copy, and a closed one may have anything.
__directory_access: >-
  {{ {'active': 'write', 'passive': 'read'}.get(__site_mode | default('closed'), 'none') if __two_sites else 'write' }}

# The mail stores that have to belong to the directory.
__directory_database_nodes: "{{ groups['databases'] }}"
__directory_store_nodes: "{{ groups['mailservers'] }}"
__directory_store:
  paths: "{{ [dovecot_mail_path, dovecot_next_mail_path] | select | list }}"
  brick: "{{ cluster_gate_mail_store_volume.brick_path if cluster_gate_mail_store_engine == 'glusterfs' else '' }}"
__directory_holders: "{{ __seats | items2dict(key_name='name', value_name='holders') }}"

# How Postfix and Dovecot reach the directory: first the replica on this node over the UNIX socket, if there is one, then the
# other databases over TLS. Every replica can answer reads.
__directory_socket: "{{ ['/run/postgresql'] if __is_database else [] }}"
__directory_remote: "{{ __databases | rejectattr('name', 'equalto', inventory_hostname) | map(attribute='fqdn') | list }}"
# For programs that write, at whichever site has the leader.
__directory_nearest_first: >-
  {{ (__databases | selectattr('name', 'equalto', inventory_hostname) | list + __databases + __far_databases)
     | map(attribute='fqdn') | unique | list }}

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__directory_registers:
  - groups: [databases]
    commands:
      - name: directory, as read over the socket
        argv: [psql, --no-psqlrc, --quiet, --tuples-only,
               "--dbname=host=/run/postgresql port={{ directory_port }} user=mail_reader dbname=mail connect_timeout=5",
               "--command=SELECT (SELECT count(*) FROM mail.routes WHERE address = 'a@invalid'), \
               (SELECT count(*) FROM mail.logins WHERE username = 'a@invalid')"]
        remedy: Look at "journalctl -u patroni". If all databases were lost, run mail.ha.restore -e what=directory.
      - name: directory, as written at the leader
        argv: "{{ (__directory_if_active if __two_sites else []) + __directory_write_check }}"
        environment: {PGPASSWORD: "{{ directory_writer_password }}"}
        remedy: Look at "patronictl list" for a leader.
    drift: {subjects: [directory]}
__directory_if_active: [sh, -c, 'grep -qs "mode.: .active" /run/ha-mail-site/state.json || exit 0; exec "$@"', sh]
__directory_write_check:
  [psql, --no-psqlrc, --quiet, --tuples-only, --command=SELECT count(*) FROM mail.schema_migrations,
   "--dbname=host={{ directory_hosts | join(',') }} port={{ directory_port }} user=mail_writer dbname=mail connect_timeout=5 \
   target_session_attrs=read-write sslmode=verify-full sslrootcert=/etc/ha-mail/tls/ca.crt"]
