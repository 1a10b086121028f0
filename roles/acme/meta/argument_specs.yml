argument_specs:
  main:
    short_description: Public certificates that each node orders and renews by ACME
    options:
      acme_packages:
        type: list
        elements: str
        default: [uacme, ca-certificates]
        description: Debian packages of this role.
      acme_directory:
        type: str
        required: true
        description: URL of the ACME server.
      acme_account_key:
        type: str
        required: true
        description: Private key of the site's ACME account, in PEM form.
      acme_service_names:
        type: list
        elements: str
        required: true
        description: Names of the mail services' certificate; empty if this node does not order it.
      acme_node_name:
        type: str
        required: true
        description: An additional name that only this mail server orders. It is left out while it does not work.
      acme_optional_names:
        type: list
        elements: str
        default: []
        description: Additional names of the mail services' certificate, which are left out while they do not work.
      acme_web_domains:
        type: list
        elements: str
        required: true
        description: Domains whose names mta-sts, autoconfig and autodiscover get a certificate on this node.
      acme_omitted_names:
        type: list
        elements: str
        required: true
        description: Patterns of web names that do not lead to the service, and are left out of the certificates.
      acme_mail_servers:
        type: list
        elements: str
        required: true
        description: Inventory names of the mail servers, which share the service key and the CA's rate limits.
      acme_load_balancer_count:
        type: int
        required: true
        description: Number of load balancers, which share the CA's rate limits.
      acme_check_dns:
        type: bool
        default: true
        description: >-
          Whether an order waits until its names resolve on the node. Turn it off if the nodes do not see the public
          zone.
