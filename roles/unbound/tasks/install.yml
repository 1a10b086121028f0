- name: Check the settings of Unbound
  ansible.builtin.assert:
    that: not __unbound_lacks_nameservers and not __unbound_lacks_root
    fail_msg: >-
      {{ 'Found unbound_private_zones, expected name servers that know them. Set mail_nameservers.'
         if __unbound_lacks_nameservers else
         'Found unbound_trust_anchor with recursion, expected the servers of that root. Set unbound_root_servers.' }}
    quiet: true
  vars:
    __unbound_lacks_nameservers: "{{ unbound_private_zones | length > 0 and not unbound_nameservers }}"
    __unbound_lacks_root: "{{ unbound_trust_anchor | length > 0 and not (__unbound_forwards or unbound_root_servers) }}"

# With --tags unbound, apt would otherwise update its lists, which needs the resolver that is being repaired.
- name: Read which packages are installed
  ansible.builtin.package_facts:
    manager: apt
  when: ansible_facts['packages'] is not defined

- name: Install the programs that check and supervise Unbound
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-unbound, unbound-setup, unbound-watchdog]

# Before the package, so that Unbound never starts with Debian's configuration.
- name: Write the units of Unbound
  ansible.builtin.copy:
    src: "{{ item | basename }}"
    dest: "{{ ('/etc/systemd/system/' ~ item) | dirname }}/"
    owner: root
    group: root
    mode: '0644'
    directory_mode: '0755'
  loop: [unbound.socket, unbound.service.d/ha-mail.conf, ha-mail-unbound-watchdog.service]
  register: __unbound_units

# Where resolvconf is installed, the package's hook would replace the forwarders after every start and DHCP lease.
- name: Keep resolvconf from changing Unbound
  ansible.builtin.copy:
    content: |
      # Written by role unbound.
      RESOLVCONF=false
      USE_RESOLVCONF_FORWARDS=false
    dest: /etc/default/unbound
    owner: root
    group: root
    mode: '0644'

- name: Install the packages of Unbound
  ansible.builtin.apt:
    name: "{{ unbound_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: unbound_packages is not subset(ansible_facts['packages'] | default({}))
