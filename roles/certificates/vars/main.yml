# Whether the internal authority issues the service certificate for this node.
__certificates_service_issued: "{{ certificates_service_wanted and not certificates_service_file }}"
# Whether it does so only until role acme has a public one.
__certificates_service_acme: "{{ __certificates_service_issued and certificates_service_acme_key | length > 0 }}"
__certificates_dir: /etc/ha-mail/tls
__certificates_ca_key: "{{ certificates_authority_dir | expanduser }}/ca.key"
__certificates_ca_crt: "{{ certificates_authority_dir | expanduser }}/ca.crt"
__certificates_node:
  {file: node, group: ha-mail-tls, names: "{{ certificates_node_names }}",
   addresses: "{{ certificates_node_addresses }}"}
__certificates_service:
  {file: service, group: ha-mail-tls-service, usage: serverAuth, names: "{{ certificates_service_names }}",
   addresses: []}
__certificates_identity_names: "{{ certificates_identities | map(attribute='file') | list }}"
__certificates_identity_files: "{{ __certificates_identity_names | product(['.crt']) | map('join') | list }}"
__certificates_identity: "{{ certificates_identities | selectattr('file', 'eq', __certificates_name) | first }}"
__certificates_service_own: "{{ certificates_service_wanted and certificates_service_file | length > 0 }}"
__certificates_service_internal: "{{ __certificates_service_issued and not __certificates_service_acme }}"
# The certificates whose keys are generated on the node.
__certificates_generated: >-
  {{ ['node'] + __certificates_identity_names + (['service'] if __certificates_service_internal else []) }}
__certificates_purpose: "{{ 'sslserver' if __certificates_item.usage | default('') == 'serverAuth' else 'sslclient' }}"
__certificates_alt_names: >-
  {{ __certificates_item.names | map('regex_replace', '^', 'DNS:') | list
     + __certificates_item.addresses | map('regex_replace', '^', 'IP:') | list }}
# Followed by a file name, this command fails if that certificate is due for renewal.
__certificates_not_due: openssl x509 -noout -checkend {{ certificates_renew_days | int * 86400 }} -in
# Key types, as community.crypto names them.
__certificates_key_types: {rsa: RSA, ecdsa: ECC}
