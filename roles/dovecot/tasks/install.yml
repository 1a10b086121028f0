---
# Dovecot's sockets for Postfix belong to Postfix's group, and either product may be installed first. Postfix drops its
# supplementary groups, so it has to be this group; the Debian package uses the group if it exists.
- name: Create the group that may use Dovecot's sockets
  ansible.builtin.group:
    name: postfix
    system: true

- name: Install Dovecot
  ansible.builtin.apt:
    name: "{{ dovecot_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: dovecot_packages is not subset(ansible_facts['packages'] | default({}))

- name: Check whether Dovecot is installed
  ansible.builtin.stat:
    path: /usr/bin/doveconf
    get_checksum: false
  register: __dovecot_program
