# Before the packages, which enable these units. The socket would accept connections while clamd cannot answer.
- name: Mask the units of the packages that must not run
  ansible.builtin.file:
    src: /dev/null
    dest: /etc/systemd/system/{{ item }}
    state: link
    follow: false
  loop: [clamav-daemon.socket, clamav-freshclam-once.service, clamav-freshclam-once.timer]

# Also before the packages: without clamav_freshclam this unit cannot start, even at a reboot or a package upgrade.
- name: Write the unit of freshclam
  ansible.builtin.template:
    src: clamav-freshclam.service.j2
    dest: /etc/systemd/system/clamav-freshclam.service
    owner: root
    group: root
    mode: '0644'

- name: Install the packages of ClamAV
  ansible.builtin.apt:
    name: "{{ clamav_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: clamav_packages is not subset(ansible_facts['packages'] | default({}))
  register: __clamav_installed

- name: Install the program that queries clamd
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-clamav]
