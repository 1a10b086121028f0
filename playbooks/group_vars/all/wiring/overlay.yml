overlay_network: "{{ mail_overlay_network | default('') }}"
overlay_members: "{{ __overlay_members }}"
overlay_served_addresses: >-
  {{ (__haproxy_public | map(attribute='address') + __haproxy_public | map(attribute='address6')) | select | list
     if __is_loadbalancer else [] }}
overlay_secret: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/overlay') if __overlay else '' }}"
overlay_wireguard_port: "{{ mail_ports.wireguard }}"
overlay_vxlan_port: "{{ mail_ports.vxlan }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__overlay_registers:
  - groups: [nodes]
    commands:
      - name: overlay
        argv: "{{ ['/usr/local/lib/ha-mail/overlay', 'check'] if __overlay else ['true'] }}"
        remedy: See roles/overlay/README.md.
    drift: {packages: [wireguard*]}
overlay_database_port: "{{ mail_ports.postgresql }}"
