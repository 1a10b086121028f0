- name: Configure glusterd
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: '0644'
  loop:
    - {src: glusterd.vol.j2, dest: /etc/glusterfs/glusterd.vol}
    - {src: glusterd-drop-in.conf.j2, dest: /etc/systemd/system/glusterd.service.d/ha-mail.conf}
  loop_control:
    label: "{{ item.dest }}"
  notify: Restart mail_store

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running glusterd has not read
  mail.ha.unit_outdated_info:
    unit: glusterd.service
    files: [/etc/glusterfs/glusterd.vol, /etc/systemd/system/glusterd.service.d/ha-mail.conf]
    since: start
  register: __mail_store_outdated
  changed_when: __mail_store_outdated.files | length > 0
  notify: Restart mail_store

# glusterd must not connect to its peers before it has its configuration. If it is running already, it is restarted here once.
- name: Apply a changed glusterd configuration
  ansible.builtin.meta: flush_handlers

- name: Start glusterd
  ansible.builtin.systemd_service:
    name: glusterd.service
    enabled: true
    state: started
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  register: __mail_store_gluster_service
  when: not ansible_check_mode or __mail_store_install is not changed

- name: Find out whether this node's copy was ever used
  ansible.builtin.stat:
    path: "{{ mail_store_gluster_brick_path }}/.glusterfs"
  register: __mail_store_used
  when: mail_store_renew_copy | bool # given with -e it is a string

# While one copy is away GlusterFS heals nothing between the others, so what they lack now they will lack for good.
- name: Compare the replicas from which this one is rebuilt
  ansible.builtin.include_tasks: compare.yml
  vars:
    __mail_store_compared_nodes: >-
      {{ mail_store_members[:3] | rejectattr('address', 'equalto', mail_store_address) | map(attribute='name') | list }}
    mail_store_compare_read: names
    mail_store_compare_patience: 20
    __mail_store_compared_advice: >-
      This node's copy would be rebuilt from them, and what one of them lacks may have been on this node's old disk. If that can still be read, put it
      back. Otherwise run this again with mail_store_renew_anyway=true (-e): what only one of them has is then copied to all.
  when:
    - mail_store_renew_copy | bool and not mail_store_renew_anyway | bool
    - __mail_store_has_copy and not __mail_store_used.stat.exists

- name: Create, join or adjust the volume
  mail.ha.gluster_volume:
    name: "{{ mail_store_gluster_volume }}"
    address: "{{ mail_store_address }}"
    members: "{{ __mail_store_addresses }}"
    brick_members: "{{ __mail_store_gluster_brick_members }}"
    brick_path: "{{ mail_store_gluster_brick_path }}"
    options: "{{ __mail_store_gluster_options }}"
    renew_brick: "{{ mail_store_renew_copy }}"
    brick_size: "{{ __mail_store_compared.bytes | default(0) }}"
  # In check mode glusterd may not be running, and then the volume cannot be read.
  when: not ansible_check_mode or (__mail_store_install is not changed and __mail_store_gluster_service is not changed)

- name: Mount the volume
  ansible.builtin.systemd_service:
    name: mail-store.service
    enabled: true
    state: started
  when: not ansible_check_mode or __mail_store_install is not changed

- name: Find changes that the running remedy has not read
  mail.ha.unit_outdated_info:
    unit: mail-store-remedy.service
    files: [/usr/local/lib/ha-mail/mail-store-remedy, /etc/ha-mail/mail-store.conf, /etc/systemd/system/mail-store-remedy.service]
    since: start
  register: __mail_store_remedy_outdated
  changed_when: __mail_store_remedy_outdated.files | length > 0
  notify: Restart mail_store remedy

- name: Start the service that repairs what GlusterFS does not repair itself
  ansible.builtin.systemd_service:
    name: mail-store-remedy.service
    enabled: true
    state: started
  when: not ansible_check_mode or __mail_store_written is not changed

# Others have no copy whose disk could hang.
- name: Watch the disk of this node's copy
  when: __mail_store_has_copy
  block:
    - name: Send no sessions to this node while its disk hangs
      ansible.builtin.copy:
        src: disk-hangs
        dest: /etc/ha-mail/health.d/{{ item }}
        owner: root
        group: root
        mode: '0755'
      loop: [postfix, dovecot]

    - name: Find changes that the running mail-store-disk has not read
      mail.ha.unit_outdated_info:
        unit: mail-store-disk.service
        files: [/usr/local/lib/ha-mail/mail-store-disk, /etc/ha-mail/mail-store.conf, /etc/systemd/system/mail-store-disk.service]
        since: start
      register: __mail_store_disk_outdated
      changed_when: __mail_store_disk_outdated.files | length > 0
      notify: Restart mail_store disk

    - name: Start the service that takes the brick offline while its disk hangs
      ansible.builtin.systemd_service:
        name: mail-store-disk.service
        enabled: true
        state: started
      when: not ansible_check_mode or __mail_store_written is not changed

- name: Sample this node's replica periodically for the health check
  ansible.builtin.systemd_service:
    name: mail-store-sample.timer
    enabled: true
    state: started
    daemon_reload: true
  when: __mail_store_has_copy and (not ansible_check_mode or __mail_store_written is not changed)
