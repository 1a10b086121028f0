# After a reboot, the package's unit would run with Debian's configuration.
# Only for a new node: configure.yml deletes the drop-in.
- name: Keep postsrsd from starting until it is configured
  mail.ha.deploy:
    files:
      - path: /etc/systemd/system/postsrsd.service.d/ha-mail-new.conf
        content: |
          [Unit]
          ConditionPathExists=/etc/systemd/system/postsrsd.service
