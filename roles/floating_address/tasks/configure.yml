- name: Make the directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: '0700'
  loop: [/etc/ha-mail/floating-address, /etc/ha-mail/floating-address/secrets]

- name: Install the program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [floating-address]

- name: Install its unit
  ansible.builtin.copy:
    src: ha-mail-floating-address.service
    dest: /etc/systemd/system/ha-mail-floating-address.service
    owner: root
    group: root
    mode: '0644'
  register: __floating_address_programs
  notify: Restart ha-mail-floating-address

- name: Write the secrets of the commands
  ansible.builtin.copy:
    content: "{{ floating_address_secrets[item] }}"
    dest: /etc/ha-mail/floating-address/secrets/{{ item }}
    owner: root
    group: root
    mode: '0600'
  loop: "{{ floating_address_secrets | list }}"
  diff: false
  no_log: true

- name: Find secrets that the inventory no longer has
  ansible.builtin.find:
    paths: /etc/ha-mail/floating-address/secrets
    excludes: "{{ floating_address_secrets | list }}"
  register: __floating_address_obsolete
  when: not ansible_check_mode or __floating_address_programs is not changed

- name: Remove them
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __floating_address_obsolete.files | default([]) | map(attribute='path') }}"

- name: Write the settings
  ansible.builtin.copy:
    content: "{{ __floating_address_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/floating-address/settings.json
    owner: root
    group: root
    mode: '0600'
  vars:
    __floating_address_settings:
      entries: "{{ floating_address_entries }}"
      commands: "{{ floating_address_commands }}"
      machine: "{{ floating_address_machine | string }}"
      voters: "{{ floating_address_voters }}"
      poll_seconds: "{{ floating_address_poll_seconds | int }}"
      retry_seconds: "{{ floating_address_retry_seconds | int }}"
      command_seconds: "{{ floating_address_command_seconds | int }}"
  notify: Restart ha-mail-floating-address

- name: Start the daemon, now and at boot
  ansible.builtin.systemd_service:
    name: ha-mail-floating-address.service
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __floating_address_programs is not changed

- name: Find changes that the running daemon has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-floating-address.service
    files: [/etc/ha-mail/floating-address/settings.json, /usr/local/lib/ha-mail/floating-address]
    since: start
  register: __floating_address_outdated
  changed_when: __floating_address_outdated.files | length > 0
  notify: Restart ha-mail-floating-address
