# A removal covers all daemons, whichever this node had.
__valkey_removing: "{{ __valkey_state | default('present') == 'absent' }}"
__valkey_has_server: "{{ __valkey_removing or valkey_address in valkey_servers | map(attribute='address') }}"
__valkey_has_sentinel: "{{ __valkey_removing or valkey_address in valkey_sentinels }}"
__valkey_packages: "{{ valkey_packages + (valkey_proxy_packages if __valkey_has_server else []) }}"
__valkey_settings:
  address: "{{ valkey_address }}"
  servers: "{{ valkey_servers | items2dict(key_name='address', value_name='name') }}"
  sentinels: "{{ valkey_sentinels }}"
  ports: "{{ valkey_ports }}"
  password: "{{ valkey_admin_password }}"
  down_after_ms: "{{ valkey_down_after_ms | int }}"
  server_identity: valkey
  client_identity: valkey-client
  further_passwords: "{{ valkey_further_passwords.admin | default([]) }}"
