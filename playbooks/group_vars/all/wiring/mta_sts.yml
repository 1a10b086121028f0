__mta_sts_registers:
  - groups: [mailservers]
    enabled: "{{ __internet }}"
    commands:
      - name: TLS policies
        argv: [/usr/local/lib/ha-mail/check-tls-policy]
        remedy: See "journalctl -u ha-mail-tls-policy", or run mail.ha.site with --tags mta_sts.
    drift: {packages: [postfix-mta-sts-resolver, python3-dnspython]}
