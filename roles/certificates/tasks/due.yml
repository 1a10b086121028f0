# Changes nothing. Sets __certificates_files ({name: content}) and __certificates_due ({name: description}).
- name: Read the certificates of the node
  ansible.builtin.slurp:
    src: "{{ __certificates_dir }}/{{ item }}"
  loop: >-
    {{ ['ca.crt', 'node.crt', 'reload-pending'] + __certificates_identity_files
       + (['service.crt'] if __certificates_service_issued else []) }}
  register: __certificates_read
  # A node that was never built has none.
  failed_when: false

- name: Find the certificates that are due
  ansible.builtin.set_fact:
    __certificates_files: "{{ __certificates_contents }}"
    __certificates_due: >-
      {{ __certificates_contents | dict2items | selectattr('key', 'in', __certificates_internal) | items2dict
         | mail.ha.certificates_due(certificates_renew_days) }}
  vars:
    __certificates_internal: >-
      {{ ['node.crt'] + __certificates_identity_files + ([] if __certificates_public else ['service.crt']) }}
    __certificates_public: >-
      {{ __certificates_service_acme and ['ca.crt', 'service.crt'] is subset(__certificates_contents | list)
         and (__certificates_contents['service.crt'] | community.crypto.x509_certificate_info).issuer
             != (__certificates_contents['ca.crt'] | community.crypto.x509_certificate_info).subject }}
    __certificates_found: "{{ __certificates_read.results | selectattr('content', 'defined') }}"
    __certificates_contents: >-
      {{ dict(__certificates_found | map(attribute='item')
              | zip(__certificates_found | map(attribute='content') | map('b64decode'))) }}
