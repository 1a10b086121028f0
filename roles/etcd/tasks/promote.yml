# A member that joins learns first what the others know, and then gets a vote. A run that was killed in between has left it without.
- name: Check whether this member is still a learner
  ansible.builtin.command:
    argv: [etcdctl, endpoint, status, --write-out, json]
  environment: "{{ __etcd_client_environment }}"
  changed_when: false
  check_mode: false
  register: __etcd_rank
  retries: "{{ __etcd_rank_retries | default(1) }}"
  delay: 2
  until: __etcd_rank.rc == 0
  failed_when: false # a member without a quorum says nothing, and the health check tells why

# Refused until it has caught up.
- name: Promote this learner to a voting member
  ansible.builtin.command:
    argv: [etcdctl, member, promote, "{{ __etcd_id }}"]
  environment: "{{ __etcd_client_environment | combine({'ETCDCTL_ENDPOINTS': __etcd_others_urls}) }}"
  changed_when: true
  register: __etcd_promoted
  retries: 60
  delay: 1
  until: __etcd_promoted is succeeded
  when: __etcd_status.isLearner | default(false)
