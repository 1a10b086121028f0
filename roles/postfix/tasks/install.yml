- name: Stop the MTA that Postfix replaces
  ansible.builtin.import_tasks: stop_other_mta.yml

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ postfix_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    # Otherwise Debian would start Postfix with its default configuration.
    policy_rc_d: 101
  when: postfix_packages is not subset(ansible_facts['packages'] | default({}))
