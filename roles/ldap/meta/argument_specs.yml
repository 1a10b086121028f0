argument_specs:
  main:
    short_description: Accounts, aliases and passwords from LDAP or Active Directory, on a mail server
    options:
      ldap_packages:
        type: list
        elements: str
        default: [dovecot-ldap, haproxy, python3-ldap3, python3-psycopg2]
        description: Debian packages.
      ldap_server: {type: dict, required: true, description: The keys of mail_ldap.}
      ldap_port: {type: int, default: 636, description: Port of the servers for LDAPS.}
      ldap_proxy_port: {type: int, required: true, description: Port on 127.0.0.1 at which Dovecot reaches them.}
      ldap_on_load_balancer:
        type: bool
        default: false
        description: Whether the node is a load balancer too, which needs the unit of the package haproxy.
      ldap_excluded_domain: {type: str, default: "", description: A domain that gets nothing from LDAP.}
      ldap_directory_hosts: {type: list, elements: str, required: true, description: Host names of all database nodes.}
      ldap_directory_port: {type: int, default: 5432, description: Port of PostgreSQL.}
      ldap_directory_password: {type: str, required: true, no_log: true, description: Of mail_writer.}
