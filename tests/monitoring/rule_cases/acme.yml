# The format is that of alerts.yml.
AcmeOrderFailing:
  - {at: 180, labels: {node: n, certificate: service}, series: {'ha_mail_acme_ok{certificate="service"}': [0, 1]}}
AcmeCertificateExpiring:
  - at: 10  # 11 and 12 of 45 days
    labels: {node: n, certificate: service}
    series:
      ha_mail_acme_expiry_timestamp_seconds{certificate="service"}: [950400, 1036800]
      ha_mail_acme_lifetime_seconds{certificate="service"}: 3888000
