argument_specs:
  main:
    short_description: A validating resolver on each mail server
    options:
      unbound_nameservers:
        type: list
        elements: str
        required: true
        description: Addresses of the site's name servers. If empty, Unbound resolves from the root.
      unbound_time_servers:
        type: list
        elements: str
        required: true
        description: Names of the time servers. They are not validated, because validation needs a correct clock.
      unbound_packages:
        type: list
        elements: str
        default: [unbound, dns-root-data, python3-dnspython]
        description: Debian packages.
      unbound_recursion:
        type: bool
        default: false
        description: >-
          Resolve from the root even if the site has name servers. Most block lists refuse queries from shared
          resolvers.
      unbound_private_zones:
        type: list
        elements: str
        default: []
        description: >-
          Zones that only the site's name servers know, or that they answer differently. They are always looked up
          there, and not validated.
      unbound_insecure_domains:
        type: list
        elements: str
        default: []
        description: Domains that are not validated, while their DNSSEC or their TLSA records are broken.
      unbound_trust_anchor:
        type: str
        default: ''
        description: DS records of a private root zone, one on each line. If empty, Debian's dns-root-data is used.
      unbound_root_servers:
        type: list
        elements: str
        default: []
        description: Addresses of the servers of a private root zone, for recursion.
      unbound_cache_megabytes:
        type: int
        default: 6
        description: Total size of the caches for records and responses, in MB.
