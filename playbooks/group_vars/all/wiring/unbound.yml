# Where this is true, Unbound replaces role resolver.
__unbound: "{{ __internet and 'mailservers' in group_names }}"
unbound_nameservers: "{{ mail_nameservers | default([]) }}"
unbound_time_servers: "{{ mail_ntp_servers | default(['pool.ntp.org'], true) | reject('search', ':|^[0-9.]+$') | list }}"

__unbound_registers:
  - groups: [mailservers]
    enabled: "{{ __internet }}"
    commands:
      - name: Unbound
        argv: [/usr/local/lib/ha-mail/check-unbound]
        remedy: See "journalctl -u unbound -u ha-mail-unbound-watchdog", or run mail.ha.site with --tags unbound.
    drift: {packages: [unbound, dns-root-data]}
