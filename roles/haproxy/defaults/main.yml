haproxy_packages:
  - haproxy
  - socat
haproxy_services:
  - {name: smtp, protocol: smtp, check: postfix}
  - {name: submissions, protocol: submission, check: submission}
  - {name: submission, protocol: submission, check: submission}
  - {name: imaps, protocol: imap, check: dovecot}
  - {name: pop3s, protocol: pop3, check: dovecot}
  - {name: sieve, protocol: sieve, check: dovecot}
haproxy_check_rise: 2
haproxy_slow_start: 60s
haproxy_retries: 3
haproxy_smtp_timeout: 11m
haproxy_imap_timeout: 35m
haproxy_server_keepalive: {idle: 10s, interval: 2s, count: 3}
haproxy_client_keepalive: {idle: 5m, interval: 30s, count: 4}
haproxy_server_unacked: 10s
haproxy_client_unacked: 2m
haproxy_old_worker_limit: 12h
haproxy_maxconn: 8000
haproxy_source_connections: 500
haproxy_source_rate: 0
haproxy_status_port: 8404
haproxy_status_address: ''
haproxy_keep_package: false
haproxy_check_milters: false
haproxy_web: false
haproxy_web_maxconn: 500
haproxy_web_status_port: 8406
haproxy_acme_thumbprint: ''
haproxy_mta_sts_policy: []
haproxy_service_name: ''
haproxy_autoconfig_services: []
haproxy_password_page_port: 0
haproxy_webmail_port: 0
