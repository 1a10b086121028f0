- name: Check the TLSA records, now that the node can look them up
  ansible.builtin.import_tasks: check_tlsa.yml
  when: __certificates_deployed.packages | length > 0

# A key that is missing in mail_secrets_dir is created again, and no TLSA record would match it.
- name: Refuse a service key that was not announced
  ansible.builtin.shell:
    cmd: |
      [ ! -e acme.key ] || [ ! -s acme.tlsa ] || grep -qwF {{ certificates_service_tlsa[0] | quote }} acme.tlsa || {
        echo "Found a service key that is neither the current nor the next one of the last run, expected one with a"
        echo "TLSA record. Restore the folder acme of mail_secrets_dir, or correct mail_acme_key_number. To use this"
        echo "key, publish its TLSA record, wait for the TTL, and delete $PWD/acme.tlsa on the mail servers."
        exit 1
      } >&2
    chdir: "{{ __certificates_dir }}"
  changed_when: false
  check_mode: false
  when: certificates_service_tlsa | length > 0

- name: Say that the key type has not changed yet
  mail.ha.show:
    text: >-
      mail_service_key_type is {{ certificates_service_key_type }}, but {{ inventory_hostname }} keeps a key of another
      type, because TLSA records may announce it. To change it, follow roles/acme/README.md#change-the-service-key.
  when:
    - certificates_service_key_type | length > 0
    - >-
      (certificates_service_acme_key | community.crypto.openssl_privatekey_info).type
      != __certificates_key_types[certificates_service_key_type]

# Until role acme has a public certificate, the internal CA signs the same key, so the TLSA record is always right.
- name: Install the service key that all mail servers share, and record the announced ones
  mail.ha.deploy:
    files:
      - {path: "{{ __certificates_dir }}/acme.tlsa", content: "{{ certificates_service_tlsa | join(' ') }}"}
      - path: "{{ __certificates_dir }}/"
        template: acme.key.j2
        group: ha-mail-tls-service
        mode: '0640'
        secret: true
    # service.key and service.crt are not watched, because role acme's timer replaces them.
    probes:
      - >-
        cd {{ __certificates_dir | quote }} && test -e service.crt && /usr/local/lib/ha-mail/check-certificates .
        && { {{ __certificates_not_due }} service.crt || ! openssl verify -trusted ca.crt service.crt; }
  register: __certificates_acme_key

# A public certificate stays even if its names or key are outdated: role acme replaces it when it has the next one.
- name: Find out which service certificate the node has
  ansible.builtin.shell:
    cmd: |
      name() { line=$(openssl x509 -noout "-$1" -in "$2"); echo "${line#*=}"; }
      if openssl x509 -noout -checkend 0 -in service.crt >/dev/null &&
         [ "$(name issuer service.crt)" != "$(name subject ca.crt)" ] &&
         [ "$(openssl x509 -noout -pubkey -in service.crt)" = "$(openssl pkey -pubout -in service.key)" ]
      then echo public
      elif cmp -s acme.key service.key; then echo same-key
      else echo other-key
      fi
    chdir: "{{ __certificates_dir }}"
  register: __certificates_served
  changed_when: false
  check_mode: false

- name: Sign the shared key with the internal CA
  ansible.builtin.include_tasks: sign.yml
  vars:
    __certificates_item: "{{ __certificates_service }}"
    __certificates_key_file: acme.key
    __certificates_suffix: "{{ '.new' if __certificates_served.stdout == 'other-key' else '' }}"
  when:
    - __certificates_served.stdout != 'public'
    - not ansible_check_mode or (__certificates_acme_key is not changed and __certificates_ca_crt is exists)

# In one task, because Postfix reads both files whenever it starts a process.
- name: Switch to the shared key and its certificate
  ansible.builtin.shell:
    cmd: cp -p acme.key service.key.new && mv service.key.new service.key && mv service.crt.new service.crt
    chdir: "{{ __certificates_dir }}"
  when: __certificates_served.stdout == 'other-key'
  changed_when: true
  notify: Reload certificates

- name: Keep the key that is served from the daemons that have the node's key
  mail.ha.deploy:
    files:
      - {path: "{{ __certificates_dir }}/service.key", group: ha-mail-tls-service, mode: '0640'}
