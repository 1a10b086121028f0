mta_sts_packages: [postfix-mta-sts-resolver, python3-dnspython]
mta_sts_ignored_domains: []
mta_sts_fetch_timeout: 10
