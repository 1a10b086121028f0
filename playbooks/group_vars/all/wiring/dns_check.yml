dns_check_site: "{{ __dns_site }}"

# No health command: wrong records, or a check that is late, are no reason to hold up an upgrade.
__dns_check_registers:
  - groups: [mailservers]
    enabled: "{{ __internet }}"
    alerts: [dns_check]
