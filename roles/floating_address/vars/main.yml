__floating_address_settings:
  entries: "{{ floating_address_entries }}"
  commands: "{{ floating_address_commands }}"
  machine: "{{ floating_address_machine | string }}"
  voters: "{{ floating_address_voters }}"
  poll_seconds: "{{ floating_address_poll_seconds | int }}"
  retry_seconds: "{{ floating_address_retry_seconds | int }}"
  command_seconds: "{{ floating_address_command_seconds | int }}"
