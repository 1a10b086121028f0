postfix_hostname: "{{ inventory_hostname }}.{{ mail_internal_domain }}"
# If the firewalls send outgoing mail from the service's address, HELO uses the service's name too, because other servers compare the two.
# With two sites that name moves, so each site uses its MX name.
postfix_helo_name: >-
  {{ __site.mx_name | default(postfix_service_name, true) if __postfix_leaves_from_vip or __postfix_leaves_as_mx
     else postfix_hostname }}
__postfix_leaves_from_vip: >-
  {{ groups['firewalls'] | default([]) | length > 0
     and (mail_firewall | default({}, true)).nat | default([], true) | selectattr('address', 'defined')
     | selectattr('address', 'in', mail_service_vips | map(attribute='address') | list) | list | length > 0 }}
__postfix_leaves_as_mx: >-
  {{ __site.mx_name | default('') is truthy
     and mail_outgoing_addresses | default([], true) | select('in', __site.client_addresses) | list | length > 0 }}
postfix_service_name: "{{ mail_service_name | mail.ha.domain_name }}"
postfix_directory_sockets: "{{ __directory_socket }}"
postfix_directory_hosts: "{{ __directory_remote }}"
postfix_directory_port: "{{ mail_ports.postgresql }}"
postfix_directory_user: "{{ __directory_reader }}"
postfix_directory_further_logins: >-
  {{ {'mail_reader': directory_reader_previous_password} if directory_reader_previous_password
     else {'mail_reader_spare': directory_reader_password} if __rotation.directory_reader | default('') == 'retired'
     else {} }}
postfix_directory_password: "{{ directory_reader_password }}"
postfix_loadbalancers: "{{ __loadbalancers | map(attribute='address') | list }}"
postfix_health_clients: "{{ groups['monitors'] | default([]) | sort | mail.ha.members(hostvars, mail_internal_domain) | map(attribute='address') | list }}"
# None, because Postfix would answer 452 and a client would send to the rest. The filter refuses the whole message.
postfix_submission_recipient_limit: 0
postfix_journal: "{{ __queue_copied }}"
postfix_import_relay: "{{ '[%s]:%s' | format(__import_relay, __import_relay_port) if __import_relay else '' }}"
postfix_probe_domain: "{{ prober_domain }}"
postfix_relays: "{{ mail_relays | default([], true) }}"
postfix_devices: "{{ mail_devices | default([], true) | mail.ha.only_keys('addresses', 'senders') }}"
# As plugins/plugin_utils/_dns/outgoing.py chooses the addresses that get SPF and PTR records.
__postfix_own_addresses: >-
  {{ [mail_public_address, mail_public_address6 | default('', true)] if mail_public_address | default('', true)
     else [mail_address, mail_address6 | default('', true)] }}
postfix_has_public_ipv6: "{{ ':' in mail_outgoing_addresses | default(__postfix_own_addresses, true) | join }}"
# Behind NAT, the address with the records is not the node's own.
postfix_source_address6: >-
  {{ '' if mail_outgoing_addresses | default([], true) or ':' in mail_bind_address | default('', true)
     else __postfix_own_addresses | select('search', ':') | first | default('') }}
postfix_internet: "{{ __internet }}"
postfix_seats: "{{ mail_seats | mail.ha.only_keys('name', 'address') }}"
postfix_webmail: "{{ __webmail }}"
postfix_ports: "{{ mail_ports }}"
postfix_services: "{{ __services | selectattr('daemon', 'equalto', 'postfix') | mail.ha.only_keys('name', 'protocol', 'tls') }}"
# Who answers for a domain whose postmaster has no name.
postfix_postmaster: >-
  {{ (mail_postmaster | default('', true)
      or {'mail_domains': mail_domains | default([], true) | mail.ha.canonical,
          'mail_accounts': mail_accounts | default([], true) | mail.ha.canonical}
         | mail.ha.usual_postmaster) | mail.ha.canonical }}
postfix_senders: "{{ mail_senders | default([], true) | mail.ha.canonical }}"
# Only domains with rules: the others are in the directory, and must not change the configuration checksum.
postfix_domain_senders: >-
  {{ mail_domains | default([], true) | selectattr('senders', 'defined') | selectattr('senders')
     | mail.ha.only_keys('name', 'senders') | mail.ha.canonical }}

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_delivery_socket: "{{ postfix_lmtp_socket | default('/run/dovecot/lmtp-postfix') }}"
cluster_gate_domains: "{{ mail_domains | default([]) | map(attribute='name') | map('mail.ha.domain_name') | list }}"
__postfix_registers:
  - groups: [mailservers]
    alerts: [postfix]
    commands:
      - name: Postfix
        argv: >-
          {{ ['/usr/local/lib/ha-mail/check-postfix'] + postfix_services | mail.ha.port_options(mail_ports)
             + ['--health=' ~ mail_ports.health_postfix, '--certificate=/etc/ha-mail/tls/service.crt']
             + (['--milters'] if __internet else []) }}
        remedy: Look at "journalctl -u postfix".
    checks:
      # Mail that Dovecot deferred because a seat moved is delivered within half a minute. Only this check finds a node that defers every other
      # delivery. Other mail for the service is tried again after 5, 10, 20, 40 and 80 s (Postfix waits for as long as the message is old): a message
      # older than two minutes failed five times, or the queue manager does nothing. After an outage, mail may need as long again as the outage was.
      # Mail for other servers may wait for days, because a foreign server that is down is not a fault of this cluster.
      postfix_queue:
        timeout: 8
        delivery_socket: "{{ cluster_gate_delivery_socket }}"
        max_undelivered: 60
        domains: "{{ cluster_gate_domains }}"
        max_waiting: "{{ cluster_gate_max_waiting | default(120) }}"
    drift:
      subjects: [postfix]
      packages: [postfix*]
      map_keys: >-
        {{ (mail_domains | default([]) | map(attribute='name') + mail_accounts | default([]) | map(attribute='address')
           + mail_aliases | default([]) | map(attribute='address')) | list | mail.ha.canonical }}
