VirusSignaturesOld:
  - {at: 30, series: {ha_mail_virus_signatures_timestamp_seconds: [-259201, -259200]}}
