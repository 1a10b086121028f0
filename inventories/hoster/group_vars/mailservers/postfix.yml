# Other servers look up the HELO name. The name of the service is in DNS, that of a machine is not.
postfix_helo_name: "{{ mail_service_name }}"
# Mail must not leave from an IPv6 address that has no PTR and SPF record.
postfix_outbound_protocols: "{{ 'all' if mail_public_address6 is defined or ':' in mail_public_address else 'ipv4' }}"
