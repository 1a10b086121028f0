site_agent_packages: [bind9-dnsutils, nftables, procps, python3-psycopg2, stunnel4]
site_agent_own: {}
site_agent_other: {}
site_agent_domain: ''
site_agent_service_name: ''
site_agent_ports: {}
site_agent_witness_members: []
site_agent_dns: {}
site_agent_gate_seconds: 20
site_agent_takeover_seconds: 30
site_agent_max_lag_seconds: 60
site_agent_mail_path: /srv/mail
site_agent_patroni_scope: ha-mail
