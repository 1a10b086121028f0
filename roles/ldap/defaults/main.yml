ldap_packages: [dovecot-ldap, haproxy, python3-ldap3, python3-psycopg2]
ldap_port: 636
ldap_on_load_balancer: false
ldap_excluded_domain: ""
ldap_directory_port: 5432
