argument_specs:
  main:
    short_description: The Sender Rewriting Scheme (SRS) for Postfix
    description:
      - Gives forwarded mail an envelope sender in the service's domain, and restores the original one for bounces.
    options:
      postsrsd_domain:
        type: str
        required: true
        description: Domain of rewritten addresses. It needs MX and SPF records.
      postsrsd_secrets:
        type: list
        elements: str
        required: true
        no_log: true
        description: The first secret signs new addresses; all of them are accepted.
      postsrsd_generation:
        type: int
        description: >-
          Number of the site's secret that signs new addresses. Raise it by one to rotate the secret, at most once in
          21 days, which is how long an address is valid.
      postsrsd_ports:
        type: dict
        required: true
        description: Ports of the service catalogue, of which `srs_smtp`, `srs_forward` and `srs_reverse` are used.
      postsrsd_packages:
        type: list
        elements: str
        description: Debian packages.
