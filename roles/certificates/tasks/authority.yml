# Runs on the control node. Both files may be encrypted with ansible-vault; existing files are never written again.
- name: Create the internal CA
  when: __certificates_ca_crt is not exists
  vars:
    # Without pipelining, Ansible writes a module's arguments, here the key, to a temporary file.
    ansible_pipelining: true
  block:
    # Only while there is no certificate, which a new key would not fit. The lookup writes nothing in check mode.
    - name: Create the CA key
      ansible.builtin.set_fact:
        __certificates_ca_key_size: "{{ lookup('mail.ha.secret', __certificates_ca_key, kind='private_key') | length }}"
      changed_when: true
      when: __certificates_ca_key is not exists

    - name: Create the CA certificate request
      community.crypto.openssl_csr_pipe:
        privatekey_content: "{{ lookup('mail.ha.secret', __certificates_ca_key, kind='private_key') }}"
        common_name: "{{ certificates_authority_name }}"
        basic_constraints: ['CA:TRUE', 'pathlen:0']
        basic_constraints_critical: true
        key_usage: [keyCertSign, cRLSign]
        key_usage_critical: true
        create_subject_key_identifier: true
      register: __certificates_authority_request

    - name: Self-sign the CA certificate
      community.crypto.x509_certificate:
        path: "{{ __certificates_ca_crt }}"
        privatekey_content: "{{ lookup('mail.ha.secret', __certificates_ca_key, make=false) }}"
        csr_content: "{{ __certificates_authority_request.csr }}"
        provider: selfsigned
        selfsigned_not_after: "+{{ certificates_authority_days }}d"
        mode: '0644'
      when: not ansible_check_mode

- name: Check the CA key
  ansible.builtin.import_tasks: authority_key.yml
  when: __certificates_ca_crt is exists
