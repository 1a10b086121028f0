resolver_servers: "{{ mail_nameservers | default([]) }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__resolver_registers:
  - groups: [nodes]
    commands:
      - name: names
        # Not there: the node was set up by an older checkout, or runs Unbound.
        argv: >-
          {{ ['sh', '-c', '[ ! -e /etc/systemd/system/ha-mail-resolver.service ] || exec systemctl is-active ha-mail-resolver.service']
             if mail_nameservers | default([]) else ['true'] }}
        remedy: Look at "journalctl -u ha-mail-resolver".
