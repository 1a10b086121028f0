- name: Verify the node's certificates against their CA and keys
  ansible.builtin.command: /usr/local/lib/ha-mail/check-certificates
  register: __certificates_check
  changed_when: false
  failed_when: false

- name: Fail if a certificate is not valid
  ansible.builtin.assert:
    that:
      - __certificates_check.rc == 0
    fail_msg: >-
      certificates on {{ inventory_hostname }}: {{ __certificates_check.stderr }} Run the role again; if the CA was
      replaced on purpose, remove /etc/ha-mail/tls/*.crt on this node first.
    quiet: true
