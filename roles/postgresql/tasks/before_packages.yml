- name: Keep the package from creating a cluster of its own
  mail.ha.deploy:
    files:
      - {path: /etc/postgresql-common/createcluster.d, state: directory}
      - {path: /etc/postgresql-common/createcluster.d/ha-mail.conf, template: createcluster.conf.j2}
