- name: Refuse to replace a service key that a TLSA record still announces
  ansible.builtin.command:
    argv: [python3, '-', "{{ certificates_service_names[0] }}", "{{ __certificates_dir }}/acme.tlsa"]
    stdin: "{{ lookup('ansible.builtin.file', 'refuse_published_key.py') }}"
    removes: "{{ __certificates_dir }}/acme.key"
  changed_when: false
  check_mode: false
  when: certificates_service_wanted and not __certificates_service_acme
