- name: Deploy PostgreSQL and Patroni
  mail.ha.deploy:
    packages: "{{ __postgresql_packages }}"
    users:
      - {name: postgres, groups: [ha-mail-tls]}
    programs: [patroni-fence, patroni-maintenance, patroni-renew, patroni-standby]
    files:
      - path: [/etc/systemd/system/patroni.service.d, "{{ __postgresql_patroni_dir }}", /root/.config/patroni]
        state: directory
      - {path: /etc/systemd/system/patroni.service.d/ha-mail.conf, template: unit.conf.j2}
      - path: /etc/systemd/system/
        src: [ha-mail-patroni-fence.service, ha-mail-patroni-maintenance.path, ha-mail-patroni-renew.timer]
      - path: /etc/systemd/system/
        template: [ha-mail-patroni-maintenance.service.j2, ha-mail-patroni-renew.service.j2]
      - {path: "{{ __postgresql_patroni_dir }}/node.yml", link: ../config.yml}
      - {path: /root/.config/patroni/patronictl.yaml, link: /etc/patroni/config.yml}
      # After the drop-in: Debian's unit starts at boot as soon as this file exists.
      - {path: /etc/patroni/, template: config.yml.j2, group: postgres, mode: '0640', secret: true}
      - {path: /etc/patroni/ha-mail-fence.json, content: "{{ __postgresql_fence_settings | to_nice_json }}\n"}
      - {path: /etc/ha-mail/tls/reload.d/postgresql, src: reload-hook, mode: '0755'}
    units:
      - name: patroni.service
        reload_on: [/etc/patroni/config.yml, /etc/ha-mail/tls/node.crt, /etc/ha-mail/tls/ca.crt]
        restart_on: [/etc/systemd/system/patroni.service.d/ha-mail.conf]
        restart_handler: [Reload postgresql, Restart postgresql]
      - {name: [ha-mail-patroni-maintenance.path, ha-mail-patroni-renew.timer]}
      # All members may restart it at once: without it, a failover only takes longer.
      - name: ha-mail-patroni-fence.service
        restart_on:
          - /etc/ha-mail/tls/ca.crt
          - /etc/patroni/ha-mail-fence.json
          - /etc/systemd/system/ha-mail-patroni-fence.service
          - /usr/local/lib/ha-mail/patroni-fence
  register: __postgresql_deployed
