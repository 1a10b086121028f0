__clamav_signature_file: /var/lib/clamav/ha-mail.ndb
# The configuration has Debian's paths, because its AppArmor profiles allow no others.
__clamav_configuration: [/etc/clamav/clamd.conf, /etc/clamav/freshclam.conf]
__clamav_units:
  - /etc/systemd/system/ha-mail-clamav-metrics.service
  - /etc/systemd/system/ha-mail-clamav-metrics.timer
  - /etc/systemd/system/clamav-daemon.service
# With room for the headers that Postfix adds.
__clamav_limit_mb: "{{ clamav_message_size_limit | int // 1048576 + 10 }}"
