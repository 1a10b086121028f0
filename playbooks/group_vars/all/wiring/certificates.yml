certificates_authority_dir: "{{ mail_secrets_dir }}/ca"
certificates_further_authorities: >-
  {{ query('mail.ha.secret', certificates_authority_dir ~ '/ca.crt.next',
           certificates_authority_dir ~ '/ca.crt.previous', optional=true) }}
certificates_node_names: >-
  {{ [inventory_hostname ~ '.' ~ mail_internal_domain, 'localhost']
     + (mail_seats | map(attribute='name') | map('regex_replace', '$', '.' ~ mail_internal_domain) | list if __is_mailserver else []) }}
certificates_node_addresses: >-
  {{ [mail_address, '127.0.0.1', '::1'] + (mail_seats | map(attribute='address') | list if __is_mailserver else []) }}
certificates_cluster_domains: ["{{ mail_internal_domain }}", localhost]
# These daemons serve under the node's name, but cannot log in with it (docs/security.md).
certificates_identities: >-
  {{ [] if inventory_hostname in groups['witnesses'] | default([])
     else __certificates_identities | selectattr('wanted')
          | mail.ha.only_keys('file', 'group', 'usage', 'names', 'addresses') }}
__certificates_identities:
  - {file: monitoring, group: ha-mail-tls-monitoring, usage: serverAuth, wanted: "{{ __monitored }}",
     names: &names ["{{ inventory_hostname }}.{{ mail_internal_domain }}"], addresses: ["{{ mail_address }}"]}
  - {file: valkey, group: ha-mail-tls-valkey, usage: serverAuth, names: *names, addresses: ["{{ mail_address }}"],
     wanted: &valkey "{{ __internet and (__is_mailserver or __is_database) }}"}
  - {file: monitoring-client, group: ha-mail-tls-monitoring, usage: clientAuth, names: [monitoring.client.invalid],
     addresses: [], wanted: "{{ __is_monitor }}"}
  - {file: valkey-client, group: ha-mail-tls-valkey, usage: clientAuth, names: [valkey.client.invalid], addresses: [],
     wanted: *valkey}
certificates_service_names: "{{ [mail_service_name] + mail_service_alternative_names | default([]) + __mx_names }}"
# The clients' TLS connections end at the mailservers, so only these have the service certificate.
certificates_service_wanted: "{{ __is_mailserver }}"
certificates_service_file: "{{ mail_service_certificate_file | default('') }}"
certificates_service_key_file: "{{ mail_service_certificate_key_file | default('') }}"
certificates_service_key_type: "{{ mail_service_key_type | default('', true) }}"
certificates_service_acme_key: "{{ __acme_service_keys | first if __acme_service and __is_mailserver else '' }}"
certificates_service_tlsa: "{{ __tlsa_digests if __is_mailserver else [] }}"
__certificates_external: "{{ __acme_service or certificates_service_file is truthy }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
# One port of each daemon, if possible one where TLS starts at once, to keep the logs short; check-certificates.yml checks all ports.
cluster_gate_endpoints: >-
  {{ (__mailservers | mail.ha.endpoints(
        __services | sort(attribute='tls') | groupby('daemon') | map('last') | map('first') | mail.ha.service_endpoints, mail_service_name)
      if __is_loadbalancer else [])
     + (__databases | selectattr('name', 'equalto', inventory_hostname)
        | mail.ha.endpoints([{'port': mail_ports.postgresql, 'starttls': 'postgresql'}, {'port': mail_ports.patroni}])) }}
# If the site provides the certificate, the nodes may not know its authority. Role acme verifies its own.
cluster_gate_ca_file: "{{ '' if __is_loadbalancer and __certificates_external else '/etc/ha-mail/tls/ca.crt' }}"
# Six weeks, or less where the site renews later than that.
__certificates_warn_days: "{{ [42, certificates_renew_days | default(42) | int] | min }}"
__certificates_watched:
  - {path: /etc/ha-mail/tls/ca.crt, warn_days: 365, remedy: roles/certificates/README.md says how to renew the CA.}
  - {path: /etc/ha-mail/tls/node.crt, warn_days: "{{ __certificates_warn_days }}", remedy: Run mail.ha.renew_certificates.}
  - path: /etc/ha-mail/tls/service.crt
    warn_days: "{{ 21 if certificates_service_file else __certificates_warn_days }}"
    # An ACME certificate is renewed with about a third of its lifetime left, which is no reason to warn.
    warn_divisor: "{{ 4 if __acme_service else 3 }}"
    remedy: >-
      {{ 'Replace mail_service_certificate_file, and run mail.ha.site with --tags certificates.' if certificates_service_file
         else 'See "journalctl -u ha-mail-acme".' if __acme_service else 'Run mail.ha.renew_certificates.' }}
# Optional, because a node that is not upgraded yet lacks them.
__certificates_further: >-
  {{ dict(['/etc/ha-mail/tls/'] | product(certificates_identities | map(attribute='file'), ['.crt']) | map('join')
          | product([true])) | dict2items('path', 'optional')
     | map('combine', {'warn_days': __certificates_warn_days, 'remedy': 'Run mail.ha.renew_certificates.'}) | list }}
__certificates_registers:
  - groups: [nodes]
    alerts: [certificates]
    commands:
      - name: certificates
        argv: [/usr/local/lib/ha-mail/check-certificates]
        remedy: Run mail.ha.site with --tags certificates.
    checks:
      certificates:
        endpoints: "{{ cluster_gate_endpoints }}"
        ca_file: "{{ cluster_gate_ca_file }}"
        timeout: 3
        # A warning leaves the exit code at 0, so in the last week it becomes a problem, which a cron job notices.
        min_days: 7
        files: >-
          {{ (__certificates_watched if __is_mailserver else __certificates_watched[:2]) + __certificates_further }}
  - groups: [loadbalancers]
    drift:
      # The mailservers accept a PROXY header only from the loadbalancers.
      endpoints: "{{ __mailservers | mail.ha.endpoints(__service_endpoints, mail_service_name) }}"
      own_certificates: "{{ not certificates_service_file }}"
