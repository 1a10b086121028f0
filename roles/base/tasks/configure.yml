- name: Read which packages are installed
  ansible.builtin.stat:
    path: /etc/chrony/chrony.conf
    get_checksum: false
  register: __base_chrony

- name: Set the host name
  ansible.builtin.hostname:
    name: "{{ base_hostname }}"

- name: Create the configuration directories of journald and ha-mail
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: '0755'
  loop: [/etc/systemd/journald.conf.d, /etc/ha-mail]

- name: Write the hosts file and the policy for upgrades
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    mode: '0644'
  loop:
    - {src: hosts.j2, dest: /etc/hosts}
    - {src: apt.conf.j2, dest: /etc/apt/apt.conf.d/60ha-mail}
  loop_control:
    label: "{{ item.dest }}"

- name: Look for cloud-init
  ansible.builtin.stat:
    path: /etc/cloud/templates/hosts.debian.tmpl
    get_checksum: false
  register: __base_cloud_init

# A hoster's manage_etc_hosts cannot be overridden on the node, and renders this file at every boot.
- name: Keep the names in the hosts file that cloud-init writes
  ansible.builtin.template:
    src: hosts.j2
    dest: /etc/cloud/templates/hosts.debian.tmpl
    mode: '0644'
  when: __base_cloud_init.stat.exists

- name: Configure the clock
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    mode: '0644'
  loop:
    - {src: chrony-sources.j2, dest: /etc/chrony/sources.d/ha-mail.sources}
    - {src: chrony-default.j2, dest: /etc/default/chrony}
  loop_control:
    label: "{{ item.dest }}"
  # On a bare node check mode installs nothing, so these directories do not exist yet.
  when: not ansible_check_mode or __base_chrony.stat.exists
  notify: Restart chrony

- name: Install the program that looks at the clock
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-clock]

- name: Configure journald
  ansible.builtin.template:
    src: journald.conf.j2
    dest: /etc/systemd/journald.conf.d/ha-mail.conf
    mode: '0644'
  notify: Restart journald

- name: Configure the kernel
  ansible.builtin.template:
    src: sysctl.conf.j2
    dest: /etc/sysctl.d/60-ha-mail.conf
    mode: '0644'
  notify: Apply kernel settings

- name: Start chrony and the timers of the security updates
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
  loop: [chrony.service, apt-daily.timer, apt-daily-upgrade.timer]
  when: not ansible_check_mode or __base_chrony.stat.exists

- name: Create the administrators' login
  ansible.builtin.user:
    name: "{{ base_admin_user }}"
    shell: /bin/bash
    password: '*'
  register: __base_admin
  when: base_admin_keys | length > 0

- name: Install the administrators' ssh keys
  ansible.posix.authorized_key:
    user: "{{ base_admin_user }}"
    key: "{{ base_admin_keys | join('\n') }}"
    exclusive: true
  # In check mode on a bare node the user does not exist.
  when: base_admin_keys | length > 0 and (not ansible_check_mode or __base_admin.home is defined)

- name: Let the administrators use sudo
  ansible.builtin.template:
    src: sudoers.j2
    dest: /etc/sudoers.d/ha-mail
    mode: '0440'
    validate: visudo -cf %s
  when: base_admin_keys | length > 0

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running chrony has not read
  mail.ha.unit_outdated_info:
    unit: chrony.service
    files: [/etc/chrony/sources.d/ha-mail.sources, /etc/default/chrony]
    since: start
  register: __base_outdated
  changed_when: __base_outdated.files | length > 0
  notify: Restart chrony

- name: Find changes that the running systemd-journald has not read
  mail.ha.unit_outdated_info:
    unit: systemd-journald.service
    files: [/etc/systemd/journald.conf.d/ha-mail.conf]
    since: start
  register: __base_outdated
  changed_when: __base_outdated.files | length > 0
  notify: Restart journald

- name: Find kernel settings that are not applied yet
  mail.ha.unit_outdated_info:
    unit: systemd-sysctl.service
    files: [/etc/sysctl.d/60-ha-mail.conf]
    since: start
  register: __base_outdated
  changed_when: __base_outdated.files | length > 0
  notify: Apply kernel settings
