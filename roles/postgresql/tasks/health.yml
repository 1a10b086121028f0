- name: Wait until this member works
  ansible.builtin.uri:
    url: "{{ __postgresql_api }}/cluster"
    ca_path: "{{ __postgresql_tls_dir }}/ca.crt"
    timeout: 10
  check_mode: false
  register: __postgresql_cluster
  retries: "{{ postgresql_health_timeout }}"
  delay: 1
  until: __postgresql_healthy
  failed_when: false

- name: Fail if this member is not healthy
  ansible.builtin.assert:
    that: __postgresql_healthy
    fail_msg: >-
      PostgreSQL on {{ inventory_hostname }} is not healthy. Found: this member {{ __postgresql_this or 'unknown' }}, leader
      {{ __postgresql_leaders or 'none' }} ({{ __postgresql_cluster.msg | default('no answer') }}). Expected: one running leader, and this
      member running or streaming on the leader's timeline, at most {{ postgresql_health_max_lag }} bytes behind. Look at
      patronictl list and journalctl -u patroni on this node, and at the health of etcd; patronictl reinit rebuilds a replica.
    quiet: true
