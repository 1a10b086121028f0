# The service certificate of the internal CA, for a key that is generated on the node.
- name: Find the type of the service key
  ansible.builtin.shell:
    cmd: |
      if openssl rsa -noout -passin pass: -in service.key; then echo rsa
      elif openssl ec -noout -passin pass: -in service.key; then echo ecdsa
      fi
    chdir: "{{ __certificates_dir }}"
  register: __certificates_present_type
  changed_when: false
  check_mode: false

- name: Replace a service key of another type
  when:
    - certificates_service_key_type | length > 0
    - __certificates_present_type.stdout not in ['', certificates_service_key_type]
  ansible.builtin.include_tasks: replace_key.yml
  vars:
    __certificates_key_type: "{{ certificates_service_key_type }}"

- name: Issue the certificate if it is missing, changed or due
  ansible.builtin.import_tasks: issue_if_needed.yml
  vars:
    __certificates_key_type: "{{ certificates_service_key_type or __certificates_present_type.stdout or 'rsa' }}"
