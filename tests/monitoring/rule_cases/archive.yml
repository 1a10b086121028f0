# The format is described in alerts.yml.
ArchiveSpoolFilling:
  - {at: 2, labels: {}, series: {ha_mail_archive_spool_bytes: [251, 250], ha_mail_archive_spool_capacity_bytes: 1000}}
ArchiveBehind:
  - {at: 5, labels: {}, series: {ha_mail_archive_spool_oldest_seconds: [901, 900]}}
ArchiveUnhealthy:
  - {at: 15, series: {'ha_mail_command_ok{command="archive"}': [0, 1]}}
