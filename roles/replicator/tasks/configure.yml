- name: Configure the replicator
  ansible.builtin.copy:
    content: "{{ __replicator_settings | combine(__replicator_far_settings if replicator_far_members else {}) | to_nice_json }}\n"
    dest: /etc/ha-mail/replicator.json
    owner: root
    group: root
    mode: '0644'

- name: Configure the tunnel to the other mailservers
  ansible.builtin.template:
    src: tunnel.conf.j2
    dest: /etc/ha-mail/replicator-tunnel.conf
    owner: root
    group: root
    mode: '0644'

- name: Configure the units, and where keepalived finds how good the copies are
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: "{{ '/etc/tmpfiles.d' if item is search('conf') else '/etc/systemd/system' }}/{{ item }}"
    owner: root
    group: root
    mode: '0644'
  loop: [ha-mail-copies.conf, ha-mail-replicator.service, ha-mail-replicator-tunnel.service]
  register: __replicator_units

# What is there already stays as it is.
- name: Create the files that keepalived follows
  ansible.builtin.command:
    cmd: systemd-tmpfiles --create ha-mail-copies.conf
  changed_when: false
  when: not ansible_check_mode or __replicator_units is not changed

- name: Start the tunnel and the replicator, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop: [ha-mail-replicator-tunnel.service, ha-mail-replicator.service]
  when: not ansible_check_mode or __replicator_units is not changed

- name: Find changes that the running tunnel has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-replicator-tunnel.service
    files: [/etc/ha-mail/replicator-tunnel.conf, /etc/systemd/system/ha-mail-replicator-tunnel.service]
    since: start
  register: __replicator_outdated
  changed_when: __replicator_outdated.files | length > 0
  notify: Restart ha-mail-replicator-tunnel

- name: Find changes that the running replicator has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-replicator.service
    files: [/etc/ha-mail/replicator.json, /etc/systemd/system/ha-mail-replicator.service, /usr/local/lib/ha-mail/replicator]
    since: start
  register: __replicator_outdated
  changed_when: __replicator_outdated.files | length > 0
  notify: Restart ha-mail-replicator
