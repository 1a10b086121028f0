# Writes the CAs that a client of the mail services has to trust to the file __trust_file.
# With ACME, each node serves a certificate of the internal CA until its first order succeeds.
- name: Read the system's trust store
  ansible.builtin.slurp:
    src: /etc/ssl/certs/ca-certificates.crt
  register: __trust_system
  when: __acme_service

- name: Install the CA certificates that may have signed the service's certificate
  ansible.builtin.copy:
    content: |-
      {{ lookup('ansible.builtin.file', certificates_authority_dir ~ '/ca.crt') }}
      {{ certificates_further_authorities | join(__trust_newline) }}
      {{ __trust_system.content | default('') | b64decode }}
    dest: "{{ __trust_file }}"
    mode: '0644'
  diff: false
  vars: {__trust_newline: "\n"}
