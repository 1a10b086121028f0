- name: Install the packages
  ansible.builtin.apt:
    name: "{{ floating_address_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when: floating_address_packages is not subset(ansible_facts['packages'] | default({}))
