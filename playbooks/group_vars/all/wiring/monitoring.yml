monitoring_address: "{{ mail_address }}"
monitoring_ports: "{{ mail_ports }}"
monitoring_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/monitoring') }}"
monitoring_monitors: "{{ __monitors }}"
monitoring_nodes: "{{ cluster_gate_nodes }}"
# Not __seats, which depends on whether the run has read the stored placement. The nodes' reports contain that.
monitoring_addresses: >-
  {{ __vips + mail_seats | mail.ha.seat_holders(__seat_mailservers) | mail.ha.only_keys('name', 'address', 'holders') }}
monitoring_jobs: "{{ __registers | mail.ha.scrape_jobs(groups) }}"
monitoring_rules: >-
  {{ __registers | mail.ha.registered('alerts', ['nodes'] + groups | dict2items | selectattr('value') | map(attribute='key'))
     | unique | sort }}
monitoring_thresholds: "{{ __objectives | mail.ha.alert_thresholds(monitoring_threshold_overrides | default({})) }}"
monitoring_receivers: "{{ mail_alert_receivers | default([], true) }}"
monitoring_heartbeat_url: "{{ mail_alert_heartbeat_url | default('', true) }}"
monitoring_drills_expected: "{{ mail_drills_allowed | default(false) }}"
monitoring_site: "{{ __site.name if __two_sites else '' }}"
monitoring_firewalls: >-
  {{ dict(groups['firewalls'] | default([]) | zip(
       groups['firewalls'] | default([]) | map('extract', hostvars) | map(attribute='mail_firewall_addresses', default={})
       | map('dict2items', key_name='name', value_name='address') | map('selectattr', 'address', 'string')
       | map('mail.ha.near', mail_networks, [mail_address]) | map('map', attribute='address') | map('sort'))) }}

# No checks or commands: broken monitoring must not close a gate.
__monitoring_registers:
  - groups: [monitors]
    alerts: [cluster, monitoring, firewall, drill, events]
