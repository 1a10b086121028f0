# The lab contacts no public host.
rspamd_public_services: false
rspamd_public_suffixes: [test, com, net, org]
# Test clients write minimal messages at a high rate. They are scanned like any others, but reach no threshold
# unless a test asks for that with a header.
rspamd_junk_score: 50
rspamd_reject_score: 500
rspamd_header_rules:
  - {header: X-Lab-Spam, contains: "yes", score: 100}
  - {header: X-Lab-Spam, contains: certain, score: 1000}
rspamd_recipients_per_hour: 100000
rspamd_recipients_per_day: 1000000
# With mail_virus_scan: no downloads, and one signature, for the text "ha-mail-lab-virus".
clamav_freshclam: false
clamav_signatures: ['Lab.Virus:0:*:68612d6d61696c2d6c61622d7669727573']
