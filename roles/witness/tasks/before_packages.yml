# The package enables that unit, which would run a cluster of one without TLS after the next boot.
- name: Keep Debian's etcd unit from starting unless role etcd has configured it
  mail.ha.deploy:
    files:
      - {path: "{{ __witness_unit_dir }}/etcd.service.d", state: directory}
      - path: "{{ __witness_unit_dir }}/etcd.service.d/ha-mail-witness.conf"
        content: |
          # Written by role witness.
          [Unit]
          ConditionPathExists=/etc/ha-mail/etcd.env
