acme_packages: [uacme, ca-certificates]
acme_check_dns: true
