prober_server_name: "{{ mail_service_name }}"
prober_addresses: "{{ __client_addresses | sort }}"
# There, a load balancer's own address goes down with it, and clients use the next one.
prober_any_address: "{{ __overlay }}"
prober_address_owners: >-
  {{ __overlay_members | selectattr('name', 'in', groups['loadbalancers'] | default([]))
     | items2dict(key_name='public_address', value_name='name') }}
# The firewalls would refuse the prober at a service that is restricted to other sources.
prober_services: >-
  {{ __services | selectattr('from', 'contains', 'any') | list | mail.ha.only_keys('protocol', 'port', 'tls') }}
# Only the certificates, in case the file also holds the key.
prober_certificates: "{{ __service_certificates if __monitored else '' }}"
__service_certificates: >-
  {{ lookup('ansible.builtin.file', certificates_service_file, errors='ignore') | default('', true)
     | regex_findall('-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----') | join(__prober_newline)
     if certificates_service_file else '' }}
__prober_newline: "\n"
prober_greeting_wait: "{{ hostvars[groups['mailservers'] | sort | first].postfix_greet_wait | default(2) }}"
prober_seats: "{{ mail_seats | map(attribute='name') | sort }}"
prober_domain: probe.{{ mail_internal_domain }}
prober_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/prober') if __monitored else '' }}"
prober_directory: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}"}
prober_directory_password: "{{ directory_writer_password }}"
prober_directory_nodes: "{{ __databases | map(attribute='name') | list }}"
prober_site_agents: "{{ __own_site_agents }}"
prober_site_status_port: "{{ mail_ports.site_status if __two_sites else 0 }}"
prober_history_hosts: "{{ cluster_gate_nodes | difference([inventory_hostname]) | sort }}"

__prober_registers:
  - groups: [monitors]
    alerts: [service, public_addresses]
