- name: Read the settings whose change needs a restart
  ansible.builtin.command:
    cmd: postconf -h {{ __postfix_restart_parameters | join(' ') }}
    removes: /usr/sbin/postconf
  register: __postfix_before
  changed_when: false
  failed_when: __postfix_before.rc not in [0, 1] # a configuration that Postfix cannot read is about to be replaced
  check_mode: false

- name: Make directories
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop:
    - /etc/postfix/directory
    - /etc/postfix/senders
    - /etc/systemd/system/postfix.service.d

- name: Store the directory password
  ansible.builtin.template:
    src: postfix.pgpass.j2
    dest: /etc/ha-mail/postfix.pgpass
    # libpq refuses a password file that anyone but its owner can read; the owner is who runs proxymap.
    owner: postfix
    group: root
    mode: "0600"
  no_log: true
  # libpq reads the file for each new connection, so no reload is needed.

- name: Write the configuration
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: /etc/postfix/{{ item.dest }}
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __postfix_files }}"
  loop_control:
    label: "{{ item.dest }}"
  notify: "{{ 'Reload postfix' if __postfix_before.stdout_lines == __postfix_restart_parameters.values() | list else 'Restart postfix' }}"

- name: Write the lists of senders that are refused or let pass
  ansible.builtin.template:
    src: senders.j2
    dest: /etc/postfix/senders/{{ item.name }}
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __postfix_sender_lists }}"
  loop_control:
    label: "{{ item.name }}"
  notify: Reload postfix

- name: Install the Python programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-postfix, postfix-repeats]

- name: Install the drop-in, the certificate hook and the units of the service that recognises repeated deliveries
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - {src: unit.conf, dest: /etc/systemd/system/postfix.service.d/ha-mail.conf, mode: "0644"}
    - {src: reload-hook, dest: /etc/ha-mail/tls/reload.d/postfix, mode: "0755"}
    - {src: ha-mail-repeats.socket, dest: /etc/systemd/system/ha-mail-repeats.socket, mode: "0644"}
    - {src: ha-mail-repeats.service, dest: /etc/systemd/system/ha-mail-repeats.service, mode: "0644"}
  loop_control:
    label: "{{ item.dest }}"

# Before Postfix, because Postfix defers deliveries while this service does not answer. The first request starts the service.
- name: Start the socket of the service that recognises repeated deliveries
  ansible.builtin.systemd_service:
    name: ha-mail-repeats.socket
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  when: __postfix_can_run

- name: Find changes that the running ha-mail-repeats has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-repeats.service
    files: [/usr/local/lib/ha-mail/postfix-repeats, /etc/systemd/system/ha-mail-repeats.*]
    since: start
  register: __postfix_outdated
  changed_when: __postfix_outdated.files | length > 0
  notify: Restart ha-mail-repeats

- name: Start Postfix, now and at boot
  ansible.builtin.systemd_service:
    name: postfix.service
    enabled: true
    state: started
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  when: __postfix_can_run

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running postfix has not read
  mail.ha.unit_outdated_info:
    unit: postfix.service
    files: [/etc/postfix/*.cf, /etc/postfix/directory/*.cf, /etc/postfix/senders/*, /etc/ha-mail/tls/service.crt]
  register: __postfix_outdated
  changed_when: __postfix_outdated.files | length > 0
  notify: Reload postfix
