- name: Install the packages
  ansible.builtin.apt:
    name: "{{ overlay_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when: overlay_packages is not subset(ansible_facts['packages'] | default({}))
