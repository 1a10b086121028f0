# This member leaves the cluster for good. The others need a quorum without it.
# The others are asked, because a member that does not answer may still have a vote.
- name: List the members
  ansible.builtin.command:
    argv: [etcdctl, member, list, --write-out, json]
  environment: &others "{{ __etcd_client_environment | combine({'ETCDCTL_ENDPOINTS': __etcd_others_urls}) }}"
  changed_when: false
  register: __etcd_before_leaving
  retries: 15
  delay: 2
  until: __etcd_before_leaving is succeeded

- name: Leave the cluster
  ansible.builtin.command:
    argv: [etcdctl, member, remove, "{{ '%x' | format(item.ID | int) }}"]
  environment: *others
  # A member that never started has no name, and the URL of one may date from an earlier inventory.
  loop: >-
    {{ __etcd_listed | selectattr('peerURLs', 'contains', __etcd_peer_url) | list
       or __etcd_listed | selectattr('name', 'defined') | selectattr('name', 'equalto', __etcd_self.name) }}
  vars:
    __etcd_listed: "{{ (__etcd_before_leaving.stdout | from_json).members }}"
  throttle: 1 # Raft accepts one membership change at a time
  changed_when: true
  register: __etcd_left
  # An attempt whose answer was lost may have removed the member.
  failed_when: __etcd_left.rc != 0 and 'member not found' not in __etcd_left.stderr
  retries: 10
  delay: 2
  until: __etcd_left is succeeded

- name: Stop etcd
  ansible.builtin.systemd_service:
    name: etcd.service
    state: stopped
    enabled: false
