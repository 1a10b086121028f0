- name: Install the packages of postsrsd
  ansible.builtin.apt:
    name: "{{ postsrsd_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: postsrsd_packages is not subset(ansible_facts['packages'] | default({}))
