- name: Make the directory
  ansible.builtin.file:
    path: /etc/ha-mail/overlay
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Install the program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [overlay]

- name: Install its units
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: [ha-mail-wireguard.service, ha-mail-overlay.service]
  register: __overlay_programs
  notify: Restart ha-mail-overlay

- name: Write the addresses
  ansible.builtin.copy:
    content: "{{ __overlay_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/overlay/settings.json
    owner: root
    group: root
    mode: '0644'
  vars:
    __overlay_settings:
      own: "{{ overlay_members | selectattr('name', 'equalto', inventory_hostname) | first }}"
      peers: "{{ overlay_members | rejectattr('name', 'equalto', inventory_hostname) }}"
      database_mbit: "{{ overlay_database_mbit | int }}"
      database_port: "{{ overlay_database_port | int }}"
      path_mtu: "{{ overlay_path_mtu | int }}"
      vxlan_port: "{{ overlay_vxlan_port | int }}"
      wireguard_port: "{{ overlay_wireguard_port | int }}"
  notify: Restart ha-mail-overlay

- name: Write the packet filter
  ansible.builtin.template:
    src: filter.nft.j2
    dest: /etc/ha-mail/overlay/filter.nft
    owner: root
    group: root
    mode: '0644'
    validate: "{{ omit if ansible_check_mode else '/usr/sbin/nft -c -f %s' }}"
  notify: Restart ha-mail-overlay

- name: Write the keys
  ansible.builtin.template:
    src: wireguard.conf.j2
    dest: /etc/ha-mail/overlay/wireguard.conf
    owner: root
    group: root
    mode: '0600'
  diff: false
  no_log: true
  notify: Restart ha-mail-overlay

- name: Start the network, now and at boot
  ansible.builtin.systemd_service:
    name: ha-mail-overlay.service
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __overlay_programs is not changed

- name: Find changes that ha-mail-overlay has not applied
  mail.ha.unit_outdated_info:
    unit: ha-mail-overlay.service
    files: [/etc/ha-mail/overlay/*, /usr/local/lib/ha-mail/overlay]
    since: start
  register: __overlay_outdated
  changed_when: __overlay_outdated.files | length > 0
  notify: Restart ha-mail-overlay
