- name: Create the directory for a drop-in of Debian's etcd unit
  ansible.builtin.file:
    path: "{{ __witness_unit_dir }}/etcd.service.d"
    state: directory
    mode: '0755'

# The package enables that unit, which would run a cluster of one without TLS after the next boot.
- name: Keep Debian's etcd unit from starting unless role etcd has configured it
  ansible.builtin.copy:
    content: |
      # Written by role witness.
      [Unit]
      ConditionPathExists=/etc/ha-mail/etcd.env
    dest: "{{ __witness_unit_dir }}/etcd.service.d/ha-mail-witness.conf"
    mode: '0644'

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ witness_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: witness_packages is not subset(ansible_facts['packages'] | default({}))
