drill_allowed: "{{ mail_drills_allowed | default(false) }}"
drill_failures: "{{ __objectives_of_site.failures }}"
drill_firewalls: "{{ dict(groups['firewalls'] | default([]) | product([''])) | dict2items(key_name='name', value_name='address') }}"
# Interfaces on which a drill can cut off a Linux firewall: to the Internet, and to the first of its other zones.
drill_firewall_devices: >-
  {{ {'outside': __drill_outside.interface | default(__drill_outside.uplinks[0].interface),
      'inside': (mail_firewall.zones | rejectattr('internet', 'defined') | selectattr('virtual', 'defined') | first).interface}
     if groups['firewalls'] | default([]) and mail_firewall_platform | default('') == 'linux' else {} }}
__drill_outside: "{{ mail_firewall.zones | selectattr('internet', 'defined') | first }}"
drill_loadbalancers: "{{ __loadbalancers }}"
drill_mailservers: "{{ __mailservers }}"
drill_databases: "{{ __databases }}"
drill_hosts: "{{ groups['all'] }}"
drill_prober: "{{ ledger_from | default('outside') }}"
drill_ledger_refusals: "{{ __ledger_refusals }}"
drill_service_vip: "{{ __client_addresses[0] }}"
drill_own_addresses: >-
  {{ dict(__overlay_members | map(attribute='name')
          | zip(__overlay_members | map(attribute='public_address') | product([mail_floating_addresses | default([], true)]) | map('flatten'))) }}
drill_power_commands: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars) | map(attribute='mail_power_commands', default={}))) }}"
drill_directory_port: "{{ mail_ports.postgresql }}"
drill_directory_password: "{{ directory_writer_password }}"
drill_evidence_dir: "{{ mail_state_dir }}/drills"
drill_monitors: "{{ __monitors if __monitored else [] }}"
drill_prometheus_port: "{{ mail_ports.prometheus }}"
drill_alert_thresholds: >-
  {{ __objectives | mail.ha.alert_thresholds(hostvars[__monitors[0].name].monitoring_threshold_overrides | default({}))
     if __monitored else {} }}
