# A site's own certificate may be from a private CA, for which senders would refuse to deliver.
__mta_sts_mode: "{{ mail_mta_sts_mode | default('testing' if mail_service_certificate_file | default('') else 'enforce') }}"
# The MTA-STS policy of all our domains (RFC 8461 section 3.2). Senders cache it for max_age seconds: long where it
# protects, short while the site tries it out or withdraws it.
# With two sites the service's name stays in it, for MX records that still point there.
__mta_sts_policy: >-
  {{ ['version: STSv1', 'mode: ' ~ __mta_sts_mode]
     + ([mail_service_name | mail.ha.domain_name] + __mx_names) | map('regex_replace', '^', 'mx: ') | list
     + ['max_age: ' ~ (604800 if __mta_sts_mode == 'enforce' else 86400)] }}
# Published in DNS. Senders fetch the policy again when it changes.
__mta_sts_id: "{{ (__mta_sts_policy | join(' ') | hash('sha256'))[:20] }}"
