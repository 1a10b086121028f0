# One certificate: key and request are made on the node, the signature on the control node.
- name: Create the key of {{ __certificates_item.file }}
  community.crypto.openssl_privatekey:
    path: "{{ __certificates_dir }}/{{ __certificates_key_file | default(__certificates_item.file ~ '.key') }}"
    type: "{{ __certificates_key_types[__certificates_key_type | default('ecdsa')] }}"
    curve: secp256r1
    size: 2048
    owner: root
    # Check mode has not created a new group, and the module would fail on it.
    group: "{{ omit if ansible_check_mode and __certificates_deployed is changed else __certificates_item.group }}"
    mode: '0640'
  register: __certificates_key
  notify: Reload certificates

- name: Sign and install the certificate
  ansible.builtin.import_tasks: sign.yml
  # Check mode has created neither a missing key nor a missing authority, and has reported that as a change.
  when: not ansible_check_mode or (__certificates_key is not changed and __certificates_ca_crt is exists)
