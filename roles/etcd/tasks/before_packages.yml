# A daemon that starts without our configuration would found a cluster of one.
- name: Bind the unit to our configuration
  mail.ha.deploy:
    files:
      - {path: /etc/systemd/system/etcd.service.d, state: directory}
      - {path: /etc/systemd/system/etcd.service.d/ha-mail.conf, template: unit.conf.j2}
