# Fails while another member is down, so that a bad configuration stops at the first member.
- name: Check that the cluster can lose this member for a moment
  ansible.builtin.command:
    argv: [etcdctl, endpoint, health, --cluster]
  environment: "{{ __etcd_client_environment }}"
  changed_when: false
  register: __etcd_gate
  retries: 15
  delay: 2
  until: __etcd_gate is succeeded

- name: Restart this member
  ansible.builtin.systemd_service:
    name: etcd.service
    state: restarted
    no_block: true

- name: Wait until the member is up again
  ansible.builtin.import_tasks: health.yml
