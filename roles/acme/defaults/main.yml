acme_packages: [uacme, ca-certificates]
acme_optional_names: []
acme_check_dns: true
