unbound_packages: [unbound, dns-root-data, python3-dnspython]
unbound_recursion: false
unbound_private_zones: []
unbound_insecure_domains: []
unbound_trust_anchor: ''
unbound_root_servers: []
unbound_cache_megabytes: 6
