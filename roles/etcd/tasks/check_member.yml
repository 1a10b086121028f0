# Unlike health.yml, this does not compare the member list with the inventory, so it works during a removal.
- name: Ask this member for its health
  ansible.builtin.command:
    argv: [etcdctl, endpoint, health]
  environment: "{{ __etcd_client_environment }}"
  changed_when: false
  failed_when: false
  check_mode: false
  register: __etcd_endpoint

- name: Check that this member is healthy
  ansible.builtin.assert:
    that: __etcd_endpoint.rc == 0
    fail_msg: >-
      etcd on {{ inventory_hostname }} is unhealthy, expected it to answer with a quorum: {{ __etcd_endpoint.stderr }}
      Look at journalctl -u etcd on this node.
    quiet: true
