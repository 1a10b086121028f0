- name: Install the packages of LDAP
  ansible.builtin.apt:
    name: "{{ ldap_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  register: __ldap_installed
  when: ldap_packages is not subset(ansible_facts['packages'] | default({}))

- name: Create the user of LDAP
  ansible.builtin.user:
    name: ha-mail-ldap
    system: true
    home: /nonexistent
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the program of LDAP
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [ldap-sync]

- name: Disable the package's own HAProxy # noqa: command-instead-of-module
  ansible.builtin.command:
    cmd: systemctl disable --now haproxy.service
    removes: /etc/systemd/system/multi-user.target.wants/haproxy.service
  when: not ldap_on_load_balancer
