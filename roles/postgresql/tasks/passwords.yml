# psql sends only the verifier, and would read from a terminal if it had one.
- name: Change passwords on the leader
  ansible.builtin.shell:
    cmd: |
      export PGUSER=postgres PGHOST=/run/postgresql PGPORT={{ postgresql_port | int }}
      [ "$(psql -XAtc 'SELECT pg_is_in_recovery()')" = f ] || exec cat >/dev/null
      timeout 60 setsid --wait psql -Xc '\password {{ __postgresql_logins[item] }}' && echo changed
    stdin: "{{ ([__postgresql_passwords[item]] * 2) | join(__postgresql_newline) }}"
  loop: "{{ postgresql_changed_passwords }}"
  vars:
    __postgresql_logins: {superuser: postgres, replication: replicator, rewind: rewind}
    __postgresql_newline: "\n"
  register: __postgresql_changed_password
  changed_when: "'changed' in __postgresql_changed_password.stdout"
  no_log: true
