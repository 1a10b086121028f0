__valkey_has_server: "{{ valkey_address in valkey_servers | map(attribute='address') }}"
__valkey_packages: "{{ valkey_packages + (valkey_proxy_packages if __valkey_has_server else []) }}"
# In the order in which they start.
__valkey_all_units:
  - name: ha-mail-valkey-sentinel.service
    configuration: valkey.json
    wanted: "{{ valkey_address in valkey_sentinels }}"
  - {name: ha-mail-valkey-proxy.service, configuration: valkey-proxy.cfg, wanted: "{{ __valkey_has_server }}"}
  - {name: ha-mail-valkey.service, configuration: valkey.conf, wanted: "{{ __valkey_has_server }}"}
  - name: ha-mail-valkey-agent.service
    configuration: valkey.json
    programs: [/usr/local/lib/ha-mail/valkey-node]
    wanted: true
__valkey_units: "{{ __valkey_all_units | selectattr('wanted') | list }}"
__valkey_settings:
  address: "{{ valkey_address }}"
  servers: "{{ valkey_servers | items2dict(key_name='address', value_name='name') }}"
  sentinels: "{{ valkey_sentinels }}"
  ports: "{{ valkey_ports }}"
  password: "{{ valkey_admin_password }}"
  down_after_ms: "{{ valkey_down_after_ms | int }}"
