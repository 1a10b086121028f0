host_firewall_rules: "{{ mail_service_catalogue | mail.ha.firewall_rules(inventory_hostname, groups, hostvars, mail_admin_networks) }}"
# Eight for each session of a balancer, see the role.
host_firewall_connections: "{{ 8 * haproxy_maxconn | int if __is_loadbalancer or __is_mailserver else 0 }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__host_firewall_registers:
  - groups: [nodes]
    commands:
      - name: firewall
        argv: [/usr/local/lib/ha-mail/host-firewall, status]
        expected: active
        remedy: Where rules are pending, run mail.ha.site with --tags host_firewall; to undo manual changes, run "systemctl reload ha-mail-firewall".
    drift: {packages: [nftables]}
