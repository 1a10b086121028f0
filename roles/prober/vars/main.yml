__prober_removing: "{{ __prober_state | default('present') == 'absent' }}"
__prober_with_unit: "{{ __prober_inheriting is not defined }}"
__prober_history_directory: /var/lib/ha-mail-prober
__prober_database: >-
  {{ __prober_databases.results | default([]) | selectattr('ping', 'defined') | map(attribute='item') | first
     | default(prober_directory_nodes | first) }}
__prober_accounts: >-
  {{ dict(prober_seats | map('regex_replace', '$', '@' ~ prober_domain) | zip(prober_seats))
     | dict2items(key_name='address', value_name='seat')
     | map('combine', {'password': __prober_account_password | default(prober_password), 'quota': '100MB'}) | list }}
__prober_settings:
  node: "{{ inventory_hostname }}"
  server_name: "{{ prober_server_name }}"
  addresses: "{{ prober_addresses }}"
  any_address: "{{ prober_any_address | bool }}"
  address_owners: "{{ prober_address_owners }}"
  endpoints: "{{ prober_services }}"
  certificates: "{{ prober_certificates }}"
  tls_identity: monitoring-client
  seats: "{{ prober_seats }}"
  domain: "{{ prober_domain }}"
  password: "{{ prober_password }}"
  interval: "{{ prober_interval | int }}"
  seat_interval: "{{ prober_seat_interval | int }}"
  timeout: "{{ prober_timeout | int }}"
  greeting_wait: "{{ prober_greeting_wait | int }}"
  round_trip_interval: "{{ prober_round_trip_interval | int }}"
  round_trip_timeout: "{{ prober_round_trip_timeout | int }}"
