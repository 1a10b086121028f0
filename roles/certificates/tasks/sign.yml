# Signs a certificate for an existing key, if necessary. The tasks that write nothing run in check mode too.
- name: Find out whether the service key is an RSA key
  ansible.builtin.command:
    cmd: openssl rsa -noout -in {{ __certificates_key_file | default('service.key') }}
    chdir: "{{ __certificates_dir }}"
  register: __certificates_rsa
  changed_when: false
  failed_when: false
  check_mode: false
  when: __certificates_item.file == 'service'

- name: Request the certificate of {{ __certificates_item.file }}
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ __certificates_dir }}/{{ __certificates_key_file | default(__certificates_item.file ~ '.key') }}"
    common_name: "{{ __certificates_item.names | first }}"
    subject_alt_name: "{{ __certificates_alt_names }}"
    # Without mail_internet, old devices may use RSA key exchange, which needs keyEncipherment (RFC 5246, 7.4.2).
    key_usage: "{{ ['digitalSignature'] + (['keyEncipherment'] if __certificates_rsa.rc | default(1) == 0 else []) }}"
    extended_key_usage: "{{ [__certificates_item.usage | default(['serverAuth', 'clientAuth'])] | flatten }}"
  register: __certificates_request
  changed_when: false
  check_mode: false

- name: Read the present certificate of {{ __certificates_item.file }}
  ansible.builtin.command:
    argv: [openssl, x509, -in, "{{ __certificates_dir }}/{{ __certificates_item.file }}.crt"]
    strip_empty_ends: false
  register: __certificates_present
  changed_when: false
  failed_when: false # a missing or damaged one is replaced
  check_mode: false

- name: Sign a certificate that is missing, changed or about to expire, {{ __certificates_item.file }}
  community.crypto.x509_certificate_pipe:
    provider: ownca
    content: "{{ __certificates_content if __certificates_content else omit }}"
    csr_content: "{{ __certificates_request.csr }}"
    ownca_content: "{{ lookup('mail.ha.secret', __certificates_ca_crt, make=false) }}"
    ownca_privatekey_content: "{{ lookup('mail.ha.secret', __certificates_ca_key, make=false) }}"
    # The control node's clock may be ahead of the nodes' clocks.
    ownca_not_before: -1h
    ownca_not_after: "+{{ certificates_days }}d"
    force: >-
      {{ not __certificates_content or __certificates_valid.rc | default(0) == 8
         or {__certificates_item.file ~ '.crt': __certificates_content}
            | mail.ha.certificates_due(certificates_renew_days) | length > 0 }}
  register: __certificates_signed
  no_log: true
  check_mode: false
  delegate_to: localhost
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # Without pipelining, Ansible writes a module's arguments, here the authority's key, to a temporary file.
    ansible_pipelining: true
    __certificates_content: "{{ __certificates_present.stdout | default('') }}"

- name: Request a reload for {{ __certificates_item.file }} # noqa: no-handler (it must precede the change)
  ansible.builtin.import_tasks: request_reload.yml
  when: __certificates_signed is changed

- name: Install the certificate of {{ __certificates_item.file }}
  ansible.builtin.copy:
    content: "{{ __certificates_signed.certificate }}"
    dest: "{{ __certificates_dir }}/{{ __certificates_item.file }}.crt{{ __certificates_suffix | default('') }}"
    mode: '0644'
  notify: Reload certificates
