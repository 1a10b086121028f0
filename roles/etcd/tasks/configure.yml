- name: Let etcd read the node's key
  ansible.builtin.user:
    name: etcd
    groups: ha-mail-tls
    append: true

- name: Write the configuration
  ansible.builtin.template:
    src: etcd.env.j2
    dest: /etc/ha-mail/etcd.env
    mode: '0644'
  notify: Restart etcd

# A write-ahead log is what etcd itself takes as the sign of an initialised member.
- name: Look for data of this member
  ansible.builtin.stat:
    path: "{{ etcd_data_dir }}/member/wal"
    get_checksum: false
    get_mime: false
  register: __etcd_data

# no_block: a member is ready only when a quorum is, so nobody may wait here before all were started.
- name: Start a member that has data
  ansible.builtin.systemd_service:
    name: etcd.service
    state: started
    enabled: true
    no_block: true
    daemon_reload: true # also after a run that was cut off between the unit and this
  register: __etcd_start
  when: __etcd_data.stat.exists

# Members without data ask the others next, and must not take one that is just starting for one that never was.
- name: Wait until a member just started listens
  ansible.builtin.wait_for:
    host: "{{ etcd_address }}"
    port: "{{ etcd_peer_port }}"
    timeout: "{{ etcd_health_timeout }}"
  when: __etcd_data.stat.exists and __etcd_start is changed and not ansible_check_mode

- name: Finish an interrupted join of this member
  ansible.builtin.include_tasks: promote.yml
  when: __etcd_data.stat.exists and not ansible_check_mode

- name: Bootstrap a member that has no data
  ansible.builtin.include_tasks: birth.yml
  when: not __etcd_data.stat.exists and not __etcd_bare

# A run that was killed between a change and its handler has left the daemon as it was; so has an editor.
- name: Find changes that the running etcd has not read
  mail.ha.unit_outdated_info:
    unit: etcd.service
    files: [/etc/ha-mail/etcd.env, /etc/systemd/system/etcd.service.d/ha-mail.conf]
    since: start
  register: __etcd_outdated
  changed_when: __etcd_outdated.files | length > 0
  notify: Restart etcd
