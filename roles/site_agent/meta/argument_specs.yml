argument_specs:
  main:
    short_description: Keeps the record of the active site, and closes the other one
    options:
      site_agent_packages:
        type: list
        elements: str
        default: [bind9-dnsutils, nftables, procps, python3-psycopg2, stunnel4]
        description: Debian packages.
      site_agent_own:
        type: dict
        default: {}
        description: This site's entry of mail_sites, with name, mailservers, databases, seats and client_addresses.
      site_agent_other: {type: dict, default: {}, description: The same for the other site.}
      site_agent_domain: {type: str, default: '', description: DNS domain of the nodes of both sites.}
      site_agent_service_name: {type: str, default: '', description: The name that clients connect to.}
      site_agent_ports: {type: dict, default: {}, description: All ports by name.}
      site_agent_witness_members:
        type: list
        elements: str
        default: []
        description: Names of the members of the etcd that the sites share with a witness.
      site_agent_dns: {type: dict, default: {}, description: How the clients' name is moved; see mail_site_dns.}
      site_agent_gate_seconds:
        type: int
        default: 20
        description: Seconds for which a mail server serves after it last asked for permission.
      site_agent_takeover_seconds:
        type: int
        default: 30
        description: Seconds without a beat after which the passive site takes over. At least 1.5 times the above.
      site_agent_max_lag_seconds:
        type: int
        default: 60
        description: Seconds by which the passive site may have lagged at the last beat, and still take over.
      site_agent_mail_path: {type: path, default: /srv/mail, description: Directory of the mailboxes.}
      site_agent_patroni_scope: {type: str, default: ha-mail, description: Name of the Patroni cluster at both sites.}
