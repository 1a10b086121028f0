# A write-ahead log is what etcd itself takes as the sign of an initialised member.
- name: Look for data of this member
  ansible.builtin.stat:
    path: "{{ etcd_data_dir }}/member/wal"
    get_checksum: false
    get_mime: false
  register: __etcd_data

- name: Deploy etcd
  mail.ha.deploy:
    packages: "{{ etcd_packages }}"
    users:
      - {name: etcd, groups: [ha-mail-tls]}
    files:
      # From role certificates, which a run with --tags may have left out.
      - {path: /etc/ha-mail/tls/nodes-ca.crt}
      - {path: /etc/ha-mail/, template: etcd.env.j2}
    units:
      - name: etcd.service
        state: "{{ 'started' if __etcd_data.stat.exists else 'unmanaged' }}"
        wait: false # a member is ready only when a quorum is
        # etcd reads its certificate for each connection, but the CAs only at its start.
        restart_on: [/etc/ha-mail/etcd.env, /etc/systemd/system/etcd.service.d/ha-mail.conf, /etc/ha-mail/tls/*ca.crt]
        restart_handler: Restart etcd
    probes:
      - test -d {{ etcd_data_dir | quote }}/member/wal
      # A learner refuses both requests.
      - >-
        set -a && . /etc/ha-mail/etcd.env && etcdctl endpoint health
        && test "$(etcdctl member list | cut -d, -f3 | LC_ALL=C sort | xargs)"
        = {{ etcd_members | map(attribute='name') | sort(case_sensitive=true) | join(' ') | quote }}
  register: __etcd_deployed

# Members without data ask the others next, and must not take one that is just starting for one that never was.
- name: Wait until a member just started listens
  ansible.builtin.wait_for:
    host: "{{ etcd_address }}"
    port: "{{ etcd_peer_port }}"
    timeout: "{{ etcd_health_timeout }}"
  when: not ansible_check_mode and 'start' in __etcd_deployed.units['etcd.service'] | default([])

- name: Finish an interrupted join of this member
  ansible.builtin.include_tasks: promote.yml
  when: __etcd_data.stat.exists and not ansible_check_mode

- name: Bootstrap a member that has no data
  ansible.builtin.include_tasks: birth.yml
  when: not __etcd_data.stat.exists and not __etcd_bare
