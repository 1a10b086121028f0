# After a reboot, the package's unit would listen on all addresses without TLS.
# Only for a new node: configure.yml deletes the drop-in.
- name: Keep the node exporter from starting until it is configured
  mail.ha.deploy:
    files:
      - path: /etc/systemd/system/prometheus-node-exporter.service.d/ha-mail-new.conf
        content: |
          [Unit]
          ConditionPathExists=/etc/systemd/system/prometheus-node-exporter.service
