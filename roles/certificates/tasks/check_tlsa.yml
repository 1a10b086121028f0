- name: Check the key that this run would remove
  when: certificates_service_wanted and not __certificates_service_acme
  block:
    - name: Compare the service key with the TLSA records
      ansible.builtin.command:
        argv: [python3, '-', "{{ certificates_service_names[0] }}", "{{ __certificates_dir }}/acme.tlsa"]
        stdin: "{{ lookup('ansible.builtin.file', 'refuse_published_key.py') }}"
        removes: "{{ __certificates_dir }}/acme.key"
      register: __certificates_tlsa
      changed_when: false
      failed_when: __certificates_tlsa.stderr is not defined
      check_mode: false
      # An unreachable node would end the play for all nodes, even with ignore_unreachable.
      any_errors_fatal: false

    - name: Refuse to replace a service key that a TLSA record still announces
      ansible.builtin.assert:
        that: __certificates_tlsa.rc | default(0) == 0
        fail_msg: "{{ __certificates_tlsa.stderr | default('') }}"
        quiet: true
