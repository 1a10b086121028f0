haproxy_vips: "{{ mail_service_vips + __floating | mail.ha.only_keys('address') | map('combine', {'name': 'floating'}) | list + __haproxy_public }}"
# Without a common network each load balancer serves at its own public address.
__haproxy_public: >-
  {{ [{'name': 'public', 'address': mail_bind_address | default(mail_public_address), 'address6': mail_public_address6 | default('')}]
     if __overlay else [] }}
haproxy_backends: "{{ __mailservers }}"
haproxy_ports: "{{ mail_ports }}"
haproxy_services: "{{ __services | mail.ha.only_keys('name', 'protocol', 'check', 'balance', 'idle') }}"
# Any balancer may carry all clients: three sessions for each account (roles/dovecot/README.md), and mail.
haproxy_maxconn: "{{ [8000, 4 * mail_expected_accounts | default(500)] | max }}"
haproxy_check_interval: "{{ __objectives.timers.haproxy_check_interval }}"
haproxy_check_timeout: "{{ __objectives.timers.haproxy_check_timeout }}"
haproxy_check_again: "{{ __objectives.timers.haproxy_check_again }}"
haproxy_check_fall: "{{ __objectives.timers.haproxy_check_fall }}"
haproxy_connect_timeout: "{{ __objectives.timers.haproxy_connect_timeout }}"
haproxy_agent_interval: "{{ __objectives.timers.haproxy_agent_interval }}"
# For the proxies of Valkey and LDAP.
haproxy_keep_package: "{{ (__internet or __ldap) and __is_mailserver }}"
haproxy_password_page_port: "{{ __password_page_port if __password_page else 0 }}"
haproxy_webmail_port: "{{ __webmail_port if __webmail else 0 }}"
haproxy_check_milters: "{{ __internet }}"
haproxy_web: "{{ __internet }}"
haproxy_acme_thumbprint: "{{ __acme_thumbprint }}"
haproxy_mta_sts_policy: "{{ __mta_sts_policy if __internet else [] }}"
haproxy_service_name: "{{ mail_service_name | mail.ha.domain_name if __internet else '' }}"
# Not the services that only some networks may use.
haproxy_autoconfig_services: >-
  {{ __services | selectattr('from', 'contains', 'any') | mail.ha.only_keys('protocol', 'port', 'tls') }}

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__haproxy_registers:
  - groups: [loadbalancers]
    scrape: [{job: haproxy, url: "http://127.0.0.1:{{ haproxy_status_port | default(8404) }}/metrics"}]
    alerts: [haproxy]
    checks: {haproxy: {}}
    drift: {subjects: [haproxy], packages: [haproxy*]}
  - groups: [loadbalancers]
    enabled: "{{ __internet }}"
    scrape: [{job: haproxy_web, url: "http://127.0.0.1:{{ haproxy_web_status_port | default(8406) }}/metrics"}]
    commands:
      - name: web
        argv: [timeout, "3", /usr/local/lib/ha-mail/vrrp-check, http, 127.0.0.1,
               "{{ haproxy_web_status_port | default(8406) | string }}", /alive]
        remedy: See "journalctl -u ha-mail-web", and run "systemctl restart ha-mail-web"; mail sessions stay open.
