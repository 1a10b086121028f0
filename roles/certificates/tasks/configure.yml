- name: Install the CA certificate
  ansible.builtin.copy:
    src: "{{ __certificates_ca_crt }}"
    dest: "{{ __certificates_dir }}/ca.crt"
    mode: '0644'
  when: not ansible_check_mode or __certificates_ca_crt is exists
  notify: Reload certificates

- name: Install the program that checks certificates and keys
  ansible.builtin.copy:
    src: check-certificates
    dest: /usr/local/lib/ha-mail/check-certificates
    mode: '0755'

# The same file is included twice instead of in a loop: a loop over values that differ between hosts would run one host after the other.
- name: Issue the certificate of the node
  ansible.builtin.import_tasks: issue.yml
  vars:
    __certificates_item: "{{ __certificates_node }}"

- name: Prepare the service certificate for ACME
  ansible.builtin.include_tasks: before_acme.yml
  when: __certificates_service_acme

- name: Check the TLSA records
  ansible.builtin.import_tasks: check_tlsa.yml

# Without this key, role acme's timer leaves service.crt alone.
- name: Remove the service key for ACME
  ansible.builtin.file:
    path: "{{ __certificates_dir }}/acme.key"
    state: absent
  when: certificates_service_wanted and not __certificates_service_acme

- name: Issue the certificate of the service
  ansible.builtin.import_tasks: issue.yml
  vars:
    __certificates_item: "{{ __certificates_service }}"
  when: __certificates_service_issued and not __certificates_service_acme

- name: Install the service certificate that the site provides
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: ha-mail-tls
    mode: "{{ item.mode }}"
  loop:
    - {src: "{{ certificates_service_key_file }}", dest: /etc/ha-mail/tls/service.key, mode: '0640'}
    - {src: "{{ certificates_service_file }}", dest: /etc/ha-mail/tls/service.crt, mode: '0644'}
  loop_control:
    label: "{{ item.dest }}"
  no_log: true
  when: certificates_service_wanted and certificates_service_file | length > 0
  notify: Reload certificates
