- name: List the members through the others
  ansible.builtin.command:
    argv: [etcdctl, member, list, --write-out, json]
  environment: "{{ __etcd_client_environment | combine({'ETCDCTL_ENDPOINTS': __etcd_others_urls}) }}"
  check_mode: false
  changed_when: false
  register: __etcd_list
  retries: 15
  delay: 2
  until: __etcd_list.rc == 0
  failed_when: false

- name: Check that the cluster can take a member
  ansible.builtin.assert:
    that: __etcd_list.rc == 0
    fail_msg: >-
      {{ inventory_hostname }} has no etcd data and wants its place in the cluster, but {{ __etcd_others_urls }} answered
      "{{ __etcd_list.stderr | default('') }}". Expected a quorum among them. Start etcd there (journalctl -u etcd), then run again.
      If most of them are permanently lost, run mail.ha.recover_quorum first.
    quiet: true

- name: Check that no other member is still joining
  ansible.builtin.assert:
    that: __etcd_learners | length == 0
    fail_msg: >-
      {{ inventory_hostname }} cannot join etcd, because {{ __etcd_learners | join(', ') }} has joined and has no vote yet;
      etcd takes one new member at a time. Repeat the run that was adding or rebuilding that node, and then this one.
    quiet: true
  vars:
    __etcd_learners: >-
      {{ (__etcd_list.stdout | from_json).members | selectattr('isLearner', 'defined') | selectattr('isLearner')
         | rejectattr('peerURLs', 'contains', __etcd_peer_url) | map(attribute='peerURLs') | map('first')
         | map('urlsplit', 'hostname') }}

- name: Remove the entry of the lost member
  ansible.builtin.command:
    argv: [etcdctl, member, remove, "{{ '%x' % (item.ID | default(0) | int) }}"]
  environment: "{{ __etcd_client_environment | combine({'ETCDCTL_ENDPOINTS': __etcd_others_urls}) }}"
  changed_when: true
  loop: "{{ (__etcd_list.stdout | from_json).members | selectattr('peerURLs', 'contains', __etcd_peer_url) }}"
  loop_control: {label: "{{ __etcd_self.name }}"}

# As a learner, which has no vote: a member that is counted and not there yet would take the place of one that may fail.
# Refused while a majority of the others is unhealthy, and for some seconds after they had an election.
- name: Add the member
  ansible.builtin.command:
    argv: [etcdctl, member, add, "{{ __etcd_self.name }}", --learner, "--peer-urls={{ __etcd_peer_url }}"]
  environment: "{{ __etcd_client_environment | combine({'ETCDCTL_ENDPOINTS': __etcd_others_urls}) }}"
  changed_when: true
  register: __etcd_added
  retries: 10
  delay: 2
  until: __etcd_added is succeeded

- name: Write the bootstrap configuration of a joining member
  ansible.builtin.copy:
    content: "{{ __etcd_added.stdout_lines | default([]) | select('match', 'ETCD_INITIAL_CLUSTER') | join('\n') ~ '\n' }}"
    dest: "{{ __etcd_birth_file }}"
    mode: '0644'

- name: Start the joining member
  ansible.builtin.systemd_service:
    name: etcd.service
    state: restarted
    enabled: true

- name: Promote the new member
  ansible.builtin.include_tasks: promote.yml
  # It answers only when it has published its name, which can take several attempts of 7 s.
  vars: {__etcd_rank_retries: 15}

# So that the next one meets a complete cluster. A learner refuses this request.
- name: Wait until the new member votes
  ansible.builtin.command:
    argv: [etcdctl, endpoint, health]
  environment: "{{ __etcd_client_environment }}"
  changed_when: false
  register: __etcd_voting
  retries: 15
  delay: 2
  until: __etcd_voting is succeeded
  when: not ansible_check_mode
