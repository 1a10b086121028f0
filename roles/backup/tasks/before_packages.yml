# Only their programs are used.
- name: Keep Dovecot and PostgreSQL from serving clients on this host
  mail.ha.deploy:
    files:
      - path: /etc/systemd/system/{item}
        link: /dev/null
        each: [dovecot.service, dovecot.socket, postgresql.service, postgresql@.service]
      - {path: /etc/postgresql-common/createcluster.d, state: directory}
      - {path: /etc/postgresql-common/createcluster.d/ha-mail.conf, content: "create_main_cluster = false\n"}
