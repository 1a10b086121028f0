# Load balancers hold the service VIPs, mail servers hold the seats. On a host that is both, each kind has its own checks.
keepalived_instances: >-
  {{ (__vips | map('combine', {'checks': ['haproxy'], 'group_size': groups['loadbalancers'] | length}) | list if __is_loadbalancer else [])
     + (__seats | map('combine', {'checks': ['dovecot', 'mail_store'], 'group_size': groups['mailservers'] | length}) | list
        if __is_mailserver else []) }}
keepalived_mail_store_path: "{{ __mail_places }}"
keepalived_peers: >-
  {{ ((groups['loadbalancers'] if __is_loadbalancer else []) + (groups['mailservers'] if __is_mailserver else []))
     | unique | sort | mail.ha.members(hostvars, mail_internal_domain, dual_stack=true) }}
keepalived_address: "{{ mail_address }}"
keepalived_address6: "{{ mail_address6 | default('') }}"
keepalived_checks: "{{ (['haproxy'] if __is_loadbalancer else []) + (['dovecot', 'mail_store'] if __is_mailserver else []) }}"
keepalived_planned_interface: "{{ 'hamail0' if __overlay else '' }}"
keepalived_copied: "{{ __seats | map(attribute='name') | list if __replicated else [] }}"
keepalived_witnesses: "{{ __other_agents }}"
keepalived_witness_port: "{{ mail_ports.node_agent }}"
keepalived_dovecot_port: "{{ mail_ports.health_dovecot }}"
keepalived_advert_interval: "{{ __objectives.timers.keepalived_advert_interval }}"
keepalived_down_after_adverts: "{{ __objectives.timers.keepalived_down_after_adverts }}"
keepalived_check_interval: "{{ __objectives.timers.keepalived_check_interval }}"
keepalived_check_timeout: "{{ __objectives.timers.keepalived_check_timeout }}"
keepalived_mail_store_probe: /usr/local/lib/ha-mail/vrrp-check ping 127.0.0.1 {{ mail_ports.health_mail_store }}
keepalived_mail_store_interval: "{{ __objectives.timers.keepalived_mail_store_interval }}"
keepalived_mail_store_timeout: "{{ __objectives.timers.keepalived_mail_store_timeout }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_near: >-
  {{ cluster_gate_addresses | mail.ha.near(mail_networks, [mail_address | default(''), mail_address6 | default('')] | select | list) }}
__keepalived_registers:
  - groups: [loadbalancers, mailservers]
    alerts: [keepalived]
    checks:
      vrrp: {arp: true, addresses: "{{ cluster_gate_near }}"}
    drift: {subjects: [keepalived], packages: [keepalived*]}
