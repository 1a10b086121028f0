argument_specs:
  main:
    short_description: Compare the site's DNS records with what DNS says, every hour
    options:
      dns_check_site:
        type: dict
        required: true
        description: The names, addresses and public keys that the records follow from (filter mail.ha.dns_site).
      dns_check_nameservers:
        type: list
        elements: str
        default: []
        description: >-
          Addresses of recursive resolvers to ask, if the node's own resolver sees other records than the Internet does.
      dns_check_packages:
        type: list
        elements: str
        default: [python3-dnspython, python3-spf]
        description: Debian packages that the check imports.
