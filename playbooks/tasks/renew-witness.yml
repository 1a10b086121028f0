# No gate and no lock: etcd reads its certificate for each connection, so nothing is reloaded.
- name: Renew the certificate if it is due
  ansible.builtin.include_role:
    name: certificates
    tasks_from: renew

- name: Check that the witness has a certificate
  ansible.builtin.assert:
    that: "'node.crt' in __certificates_files"
    fail_msg: >-
      {{ inventory_hostname }}: node.crt could not be read, expected a witness that is set up; check that the ssh user
      can become root, or run mail.ha.witness.
    quiet: true
