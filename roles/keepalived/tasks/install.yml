- name: Install the packages
  ansible.builtin.apt:
    name: "{{ keepalived_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: keepalived_packages is not subset(ansible_facts['packages'] | default({}))
