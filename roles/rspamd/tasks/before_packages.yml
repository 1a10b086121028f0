# After a reboot, the package's unit would call public hosts.
# Only for a new node: configure.yml deletes the drop-in.
- name: Keep rspamd from starting until it is configured
  mail.ha.deploy:
    files:
      - path: /etc/systemd/system/rspamd.service.d/ha-mail-new.conf
        content: |
          [Unit]
          ConditionPathExists=/etc/systemd/system/rspamd.service
