__clamav: "{{ __internet and mail_virus_scan | default(false) | bool }}"
clamav_message_size_limit: "{{ postfix_message_size_limit | default(52428800) }}"

__clamav_registers:
  - groups: [mailservers]
    enabled: "{{ __clamav }}"
    commands:
      - name: ClamAV
        argv: [/usr/local/lib/ha-mail/check-clamav, ping]
        remedy: See "journalctl -u clamav-daemon -u clamav-freshclam".
    drift: {packages: [clamav*]}
    alerts: [clamav]
