- name: Create directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: '0755'
  loop:
    - /usr/local/lib/ha-mail
    - /etc/ha-mail/host-firewall

- name: Install the program and the service
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - {src: host-firewall, dest: /usr/local/lib/ha-mail/host-firewall, mode: '0755'}
    - {src: ha-mail-host-firewall.service, dest: /etc/systemd/system/ha-mail-host-firewall.service, mode: '0644'}
  loop_control:
    label: "{{ item.dest }}"
  register: __host_firewall_programs
  notify: Reload host_firewall

# Scripts and people may use "systemctl reload ha-mail-firewall". If that name is still a separate unit, the next daemon-reload merges the two
# while it runs. It must not be stopped for this, because that would remove the rules.
- name: Add the short name of the service
  ansible.builtin.file:
    path: /etc/systemd/system/ha-mail-firewall.service
    src: /etc/systemd/system/ha-mail-host-firewall.service
    state: link
    force: true
  notify: Reload host_firewall

- name: Write the wanted rules
  ansible.builtin.template:
    src: host-firewall.nft.j2
    dest: /etc/ha-mail/host-firewall/wanted.nft
    owner: root
    group: root
    mode: '0644'
    # In check mode the directory and nft may not exist yet.
    validate: "{{ omit if ansible_check_mode and __host_firewall_install is changed else '/usr/sbin/nft -c -f %s' }}"

- name: Compare with the rules in force
  ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall status
  changed_when: false
  check_mode: false
  register: __host_firewall_status
  when: not ansible_check_mode or __host_firewall_programs is not changed

- name: Apply the wanted rules if they are not in force
  ansible.builtin.include_tasks: apply.yml
  when: __host_firewall_status.stdout | default('active') is match('pending')

# The program makes room at every boot too, because the kernel's module, and with it the setting, comes with the rules.
- name: Write how many connections the kernel has to track
  ansible.builtin.copy:
    content: "{{ host_firewall_connections }}\n"
    dest: /etc/ha-mail/host-firewall/connections
    owner: root
    group: root
    mode: '0644'

- name: Size the connection tracking table
  ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall room
  register: __host_firewall_room
  changed_when: "'made room' in __host_firewall_room.stdout | default('')"

- name: Report a kernel that keeps its number
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }}: {{ __host_firewall_room.stdout_lines | join('; ') }}."
  when: "'expected room' in __host_firewall_room.stdout | default('')"

- name: Let systemd read the changed unit
  ansible.builtin.meta: flush_handlers

# The link that "systemctl enable" makes. Asked, systemd also reports a service as enabled if only another of its names is.
- name: Load the rules at boot, before the network
  ansible.builtin.file:
    path: /etc/systemd/system/sysinit.target.wants/ha-mail-host-firewall.service
    src: /etc/systemd/system/ha-mail-host-firewall.service
    state: link
    force: true

- name: Enable the service under one name only
  ansible.builtin.file:
    path: /etc/systemd/system/sysinit.target.wants/ha-mail-firewall.service
    state: absent

- name: Start the service
  ansible.builtin.systemd_service:
    name: ha-mail-host-firewall.service
    state: started
  when: not ansible_check_mode or __host_firewall_programs is not changed
