argument_specs:
  main:
    short_description: MTA-STS for outbound mail, with precedence for DANE
    options:
      mta_sts_packages:
        type: list
        elements: str
        default: [postfix-mta-sts-resolver, python3-dnspython]
        description: Debian packages.
      mta_sts_ignored_domains:
        type: list
        elements: str
        default: []
        description: Recipient domains whose MTA-STS policy is not applied, while it is broken. DANE still applies.
      mta_sts_fetch_timeout:
        type: int
        default: 10
        choices: [5, 10, 20, 30]
        description: Timeout for the download of a policy, in seconds. Postfix waits 100 s for the whole lookup.
