# First, because a changed Sieve script calls them at once.
- name: Install the Python programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: >-
      {{ __dovecot_programs + (['junk-learning'] if dovecot_internet else []) }}

# In check mode on a bare node neither /etc/dovecot nor the program that checks the files exists; the package task already reports the change.
- name: Configure
  when: not ansible_check_mode or __dovecot_program.stat.exists
  notify: Reload dovecot
  block:
    - name: Configure the connection to the directory
      ansible.builtin.template:
        src: directory.conf.j2
        dest: /etc/dovecot/directory.conf
        owner: root
        group: root
        mode: '0600'
      no_log: true

    - name: Configure where backup hosts and administrators come to mailboxes
      ansible.builtin.template:
        src: backup.conf.j2
        dest: /etc/dovecot/backup.conf
        owner: root
        group: root
        mode: '0600'
      no_log: true

    # Each session loads it, so a change needs no reload.
    - name: Install the hook of the replicator
      ansible.builtin.template:
        src: replicator.lua.j2
        dest: /etc/dovecot/replicator.lua
        owner: root
        group: root
        mode: '0644'
      when: dovecot_replicator_port > 0

    - name: Configure change notifications
      ansible.builtin.template:
        src: replicator.conf.j2
        dest: /etc/dovecot/replicator.conf
        owner: root
        group: root
        mode: '0644'

    - name: Configure how programs reach the directory
      ansible.builtin.template:
        src: pg_service.conf.j2
        dest: /etc/ha-mail/pg_service.conf
        owner: root
        group: "{{ 'ha-mail-replicator' if dovecot_replicator_port else 'root' }}"
        mode: '0640'
      no_log: true

    - name: Install the key of the service that throttles password guessing
      ansible.builtin.copy:
        content: "{{ dovecot_guard_secret }}\n"
        dest: /etc/ha-mail/login-guard.key
        owner: root
        group: root
        mode: '0600'
      no_log: true
      notify: Restart ha-mail-login-guard

    - name: Install the Sieve script that prevents duplicate deliveries
      ansible.builtin.template:
        src: once.sieve.j2
        dest: /etc/dovecot/once.sieve
        owner: root
        group: root
        mode: '0644'

    - name: Create the directory for the compiled script
      ansible.builtin.file:
        path: "{{ __dovecot_sieve_dir }}"
        state: directory
        owner: vmail
        group: vmail
        mode: '0750'

    - name: Configure what changes while the mail disk is nearly full
      ansible.builtin.template:
        src: disk-full.conf.j2
        dest: /etc/ha-mail/disk-full.dovecot.conf
        owner: root
        group: root
        mode: '0644'

    - name: Configure what Internet mail needs
      ansible.builtin.import_tasks: internet.yml
      when: dovecot_internet

    - name: Configure Dovecot
      ansible.builtin.template:
        src: dovecot.conf.j2
        dest: /etc/dovecot/dovecot.conf
        owner: root
        group: root
        mode: '0644'
        validate: doveconf -n -c %s

- name: Create the drop-in directory of Dovecot's unit
  ansible.builtin.file:
    path: /etc/systemd/system/dovecot.service.d
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Install Dovecot's helper scripts and units
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - {src: directory-homing, dest: /usr/local/lib/ha-mail/directory-homing, mode: "0755"}
    - {src: ha-mail-deleted-limit.service, dest: /etc/systemd/system/ha-mail-deleted-limit.service, mode: "0644"}
    - {src: ha-mail-expired-mailboxes.timer, dest: /etc/systemd/system/ha-mail-expired-mailboxes.timer, mode: "0644"}
    - {src: ha-mail-homing.timer, dest: /etc/systemd/system/ha-mail-homing.timer, mode: "0644"}
    - {src: ha-mail-orphans.service, dest: /etc/systemd/system/ha-mail-orphans.service, mode: "0644"}
    - {src: ha-mail-orphans.timer, dest: /etc/systemd/system/ha-mail-orphans.timer, mode: "0644"}
    - {src: ha-mail-repair.timer, dest: /etc/systemd/system/ha-mail-repair.timer, mode: "0644"}
    - {src: tls-reload, dest: "{{ dovecot_tls_dir }}/reload.d/dovecot", mode: "0755"}
  loop_control:
    label: "{{ item.dest }}"
  register: __dovecot_placed

- name: Configure the size limit of deleted mail
  ansible.builtin.template:
    src: deleted-limit.json.j2
    dest: /etc/ha-mail/deleted-limit.json
    owner: root
    group: root
    mode: '0644'

- name: Configure the units that depend on the site
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop:
    - ha-mail-dovecot-health.service
    - ha-mail-dovecot-health.socket
    - ha-mail-expired-mailboxes.service
    - ha-mail-homing.service
    - ha-mail-login-guard.service
    - ha-mail-repair.service
  register: __dovecot_units

- name: Let Dovecot listen on seats that other nodes hold, and notice dead peers
  ansible.builtin.template:
    src: sysctl.conf.j2
    dest: /etc/sysctl.d/70-dovecot.conf # read after role base's file 60-: at boot the last value counts
    owner: root
    group: root
    mode: '0644'
  notify: [Apply sysctls for dovecot, Restart dovecot]

- name: Find kernel settings for dovecot that are not applied yet
  mail.ha.unit_outdated_info:
    unit: systemd-sysctl.service
    files: [/etc/sysctl.d/70-dovecot.conf]
    since: start
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: [Apply sysctls for dovecot, Restart dovecot]

- name: Configure Dovecot's unit
  ansible.builtin.template:
    src: unit.conf.j2
    dest: /etc/systemd/system/dovecot.service.d/ha-mail.conf
    owner: root
    group: root
    mode: '0644'
  notify: Restart dovecot

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running dovecot has not read
  mail.ha.unit_outdated_info:
    unit: dovecot.service
    files: [/etc/dovecot/*.conf, /etc/ha-mail/tls/*.crt]
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: Reload dovecot

- name: Find changes that the running dovecot reads only at its start
  mail.ha.unit_outdated_info:
    unit: dovecot.service
    # A reload fails on the settings of a plugin that was installed after the start.
    files: [/etc/systemd/system/dovecot.service.d/ha-mail.conf, /var/lib/dpkg/info/dovecot-ldap*.list]
    since: start
  register: __dovecot_outdated
  changed_when: __dovecot_outdated.files | length > 0
  notify: Restart dovecot
