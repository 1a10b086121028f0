argument_specs:
  main:
    short_description: A local caching resolver that queries all of the site's name servers in parallel
    options:
      resolver_servers:
        type: list
        elements: str
        required: true
        description: Addresses (IPv4 or IPv6) of the site's name servers.
      resolver_packages:
        type: list
        elements: str
        default: [dnsmasq-base]
        description: Debian packages.
      resolver_cache_size:
        type: int
        default: 10000
        description: Number of cached answers. Each takes a few hundred bytes.
