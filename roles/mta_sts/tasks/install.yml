# The package serves as a library. Its own daemon would override DANE.
- name: Mask the daemon of postfix-mta-sts-resolver
  ansible.builtin.file:
    src: /dev/null
    dest: /etc/systemd/system/postfix-mta-sts-resolver.service
    state: link
    follow: false

- name: Install the packages for MTA-STS
  ansible.builtin.apt:
    name: "{{ mta_sts_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: mta_sts_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the programs of the TLS policy table
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-tls-policy, tls-policy]
