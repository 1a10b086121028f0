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
# Address and port, if keepalived_mail_store_probe only sends a PING. keepalived runs any other program itself.
__keepalived_store_service: >-
  {{ keepalived_mail_store_probe.split()[2:]
     if keepalived_mail_store_probe is match('/usr/local/lib/ha-mail/vrrp-check ping [^ ]+ [0-9]+$') else [] }}
__keepalived_store_scripts: "{{ 'mail_store' in keepalived_checks and not __keepalived_store_service }}"
# What vrrp-checker asks. Each track is a track_file of keepalived.conf.
__keepalived_requests:
  haproxy:
    address: 127.0.0.1
    port: "{{ keepalived_haproxy_port | int }}"
    request: "GET /ready HTTP/1.0\r\n\r\n"
    interval: "{{ keepalived_check_interval | float }}"
    timeout: "{{ keepalived_check_timeout | float }}"
    tracks:
      - {name: haproxy, expect: 'HTTP/1\.. (200|503)', recovery: "{{ keepalived_recovery | int }}"}
      - {name: haproxy_servers, expect: 'HTTP/1\.. 200', recovery: "{{ keepalived_recovery | int }}"}
  dovecot:
    address: "{{ keepalived_address }}"
    port: "{{ keepalived_dovecot_port | int }}"
    request: "PING\n"
    interval: "{{ keepalived_check_interval | float }}"
    timeout: "{{ keepalived_check_timeout | float }}"
    tracks:
      - {name: dovecot, expect: PONG, recovery: "{{ keepalived_recovery | int }}"}
  mail_store:
    address: "{{ __keepalived_store_service[0] | default('') }}"
    port: "{{ __keepalived_store_service[1] | default(0) | int }}"
    request: "PING\n"
    interval: "{{ keepalived_mail_store_interval | float }}"
    timeout: "{{ keepalived_mail_store_timeout | float }}"
    tracks:
      - {name: mail_store, expect: PONG, recovery: "{{ keepalived_recovery | int }}"}
      - {name: mail_store_settled, expect: PONG, recovery: "{{ keepalived_settle | int }}"}
__keepalived_resident_checks: >-
  {{ keepalived_checks | reject('in', ['mail_store'] if __keepalived_store_scripts else [])
     | map('extract', __keepalived_requests) | list }}
