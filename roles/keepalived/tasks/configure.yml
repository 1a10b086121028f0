- name: Check that an interface of this host has keepalived_address
  ansible.builtin.assert:
    that: __keepalived_interface | length > 0
    quiet: true
    fail_msg: >-
      keepalived_address is {{ keepalived_address }}, but {{ inventory_hostname }} has no interface with that address (its
      interfaces are {{ ansible_facts['interfaces'] | default([]) | join(', ') }}). Correct the address in the inventory, or
      name the interface with keepalived_interface.

- name: Create the user that runs the checks
  ansible.builtin.user:
    name: keepalived_script
    system: true
    shell: /usr/sbin/nologin
    home: /nonexistent
    create_home: false

- name: Make the directories
  ansible.builtin.file:
    path: "{{ __keepalived_directory }}"
    state: directory
    owner: root
    group: root
    mode: '0755'
  loop: [/usr/local/lib/ha-mail, /etc/systemd/system/keepalived.service.d]
  loop_control:
    loop_var: __keepalived_directory

- name: Install the Python programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [vrrp-fence, vrrp-addresses]

- name: Install the scripts and extend the unit
  ansible.builtin.copy:
    src: "{{ __keepalived_file.src }}"
    dest: "{{ __keepalived_file.dest }}"
    owner: root
    group: root
    mode: "{{ __keepalived_file.mode }}"
  loop:
    - {src: vrrp-check, dest: /usr/local/lib/ha-mail/vrrp-check, mode: '0755'}
    - {src: vrrp-notify, dest: /usr/local/lib/ha-mail/vrrp-notify, mode: '0755'}
    - {src: override.conf, dest: /etc/systemd/system/keepalived.service.d/override.conf, mode: '0644'}
  loop_control:
    loop_var: __keepalived_file
  register: __keepalived_files

# keepalived ignores a tracked file that is missing when it starts. At every boot the unit creates the file in the same way.
- name: Create the weight file that keepalived follows
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/maintenance sync
    creates: /run/ha-mail/vrrp-weight

- name: Write the configuration
  ansible.builtin.template:
    src: keepalived.conf.j2
    dest: /etc/keepalived/keepalived.conf
    owner: root
    group: root
    mode: '0644'
    validate: keepalived --config-test --use-file %s
  register: __keepalived_configuration
  notify: Reload keepalived

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running keepalived has not read
  mail.ha.unit_outdated_info:
    unit: keepalived.service
    # A reload also starts the two that read its FIFOs anew.
    files: [/etc/keepalived/keepalived.conf, /usr/local/lib/ha-mail/vrrp-notify, /usr/local/lib/ha-mail/vrrp-fence]
  register: __keepalived_outdated
  changed_when: __keepalived_outdated.files | length > 0
  notify: Reload keepalived

# Until its peers know it, a new host hears no adverts, and takes addresses that they still hold.
- name: Reload the running daemons before new ones start
  ansible.builtin.meta: flush_handlers

- name: Start the daemon
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  # In check mode on a bare node the package is not installed, so there is no daemon to start.
  when: not ansible_check_mode or __keepalived_configuration is not changed
