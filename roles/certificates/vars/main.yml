# Whether the internal authority issues the service certificate for this node.
__certificates_service_issued: "{{ certificates_service_wanted and not certificates_service_file }}"
# Whether it does so only until role acme has a public one.
__certificates_service_acme: "{{ __certificates_service_issued and certificates_service_acme_key | length > 0 }}"
__certificates_dir: /etc/ha-mail/tls
__certificates_ca_key: "{{ certificates_authority_dir | expanduser }}/ca.key"
__certificates_ca_crt: "{{ certificates_authority_dir | expanduser }}/ca.crt"
__certificates_node: {file: node, names: "{{ certificates_node_names }}", addresses: "{{ certificates_node_addresses }}"}
__certificates_service: {file: service, names: "{{ certificates_service_names }}", addresses: []}
