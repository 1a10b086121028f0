# The format is described in alerts.yml.
SendingLimitReached:
  - at: 0
    labels: {account: anna@example.org}
    series:
      ha_mail_sending_limit_reached_timestamp_seconds{account="anna@example.org"}: [0, -3600]
