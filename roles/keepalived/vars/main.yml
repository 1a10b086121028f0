__keepalived_own_instances: "{{ keepalived_instances | selectattr('holders', 'contains', inventory_hostname) | list }}"
# Seconds between two probes. Rare, because each probe writes, and this check is not urgent.
__keepalived_settle_interval: 3
__keepalived_found_interface: >-
  {%- for port in ansible_facts.values() | selectattr('device', 'defined') -%}
  {%- if keepalived_address in [port.ipv4.address | default('')] + port.ipv6 | default([]) | map(attribute='address') -%}
  {{ port.device }}{%- endif -%}
  {%- endfor -%}
__keepalived_interface: "{{ keepalived_interface or keepalived_planned_interface or __keepalived_found_interface or '' }}"
# Fails when the interface was renamed, or the address has moved to another one.
__keepalived_interface_probe: >-
  ip -oneline address show to {{ keepalived_address | quote }} | cut -d' ' -f2
  | grep -qxF {{ __keepalived_interface | quote }}
