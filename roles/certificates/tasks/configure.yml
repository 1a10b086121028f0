- name: Deploy the CA certificate and the site's own service certificate
  mail.ha.deploy:
    packages: "{{ certificates_packages + (['python3-dnspython'] if __certificates_service_acme else []) }}"
    groups: >-
      {{ ([__certificates_node, __certificates_service] + certificates_identities) | items2dict('group', 'file')
         | dict2items(key_name='name') | mail.ha.only_keys('name') }}
    files:
      - {path: ["{{ __certificates_dir }}/reload.d", /usr/local/lib/ha-mail], state: directory}
      - {path: /usr/local/lib/ha-mail/, src: check-certificates, mode: '0755'}
      - path: "{{ __certificates_dir }}/ca.crt"
        template: ca.crt.j2
        notify: Reload certificates
        when: "{{ not ansible_check_mode or __certificates_ca_crt is exists }}"
      # For etcd, whose option to restrict its clients by name also locks out its own HTTP gateway.
      - path: "{{ __certificates_dir }}/"
        template: nodes-ca.crt.j2
        when: "{{ not ansible_check_mode or __certificates_ca_crt is exists }}"
      # Without this key, role acme's timer leaves service.crt alone.
      - path: "{{ __certificates_dir }}/acme.key"
        state: absent
        when: "{{ certificates_service_wanted and not __certificates_service_acme }}"
      - path: "{{ __certificates_dir }}/service.key"
        src: "{{ certificates_service_key_file }}"
        group: ha-mail-tls-service
        mode: '0640'
        secret: true
        notify: Reload certificates
        when: "{{ __certificates_service_own }}"
      - path: "{{ __certificates_dir }}/service.crt"
        src: "{{ certificates_service_file }}"
        group: ha-mail-tls-service
        mode: '0640' # a PEM file may contain the key too
        secret: true
        notify: Reload certificates
        when: "{{ __certificates_service_own }}"
    watch: "{{ [__certificates_dir ~ '/'] | product(__certificates_generated, ['.key', '.crt']) | map('join') | list }}"
    probes:
      - >-
        for name in {{ __certificates_generated | join(' ') }};
        do {{ __certificates_not_due }} {{ __certificates_dir | quote }}/$name.crt || exit 1; done
      - test ! -e {{ __certificates_dir | quote }}/reload-pending
  register: __certificates_deployed

- name: Look for an interrupted reload
  ansible.builtin.stat:
    path: "{{ __certificates_dir }}/reload-pending"
  register: __certificates_pending
  when: not __certificates_deployed.handlers

- name: Request a reload
  ansible.builtin.import_tasks: request_reload.yml
  when: __certificates_deployed.handlers | length > 0 or __certificates_pending.stat.exists

# No loop: over values that differ between hosts, it would run one host after the other.
- name: Issue the certificates
  # On a bare node, check mode has installed neither the directory nor the Python library that generates keys.
  when: >-
    not ansible_check_mode
    or not (__certificates_deployed.packages or __certificates_dir ~ '/reload.d' in __certificates_deployed.paths)
  block:
    - name: Issue the certificate of the node
      ansible.builtin.import_tasks: issue_if_needed.yml
      vars:
        __certificates_item: "{{ __certificates_node }}"

    # Over the names, which are the same on all hosts.
    - name: Issue the certificates of single daemons
      ansible.builtin.include_tasks: issue_if_needed.yml
      loop: "{{ __certificates_identity_names }}"
      loop_control:
        loop_var: __certificates_name
      vars:
        __certificates_item: "{{ __certificates_identity }}"

    - name: Issue the certificate of the service
      ansible.builtin.import_tasks: internal_service.yml
      vars:
        __certificates_item: "{{ __certificates_service }}"
      when: __certificates_service_internal

    - name: Prepare the service certificate for ACME
      ansible.builtin.include_tasks: before_acme.yml
      when: __certificates_service_acme
