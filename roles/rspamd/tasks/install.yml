# Not started, because the package's configuration calls public hosts.
- name: Install the packages of rspamd
  ansible.builtin.apt:
    name: "{{ rspamd_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: rspamd_packages is not subset(ansible_facts['packages'] | default({}))
  register: __rspamd_package

- name: Install the programs for rspamd
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [check-rspamd, sender-lookup]

- name: Create the groups that the units need before Postfix and monitoring are installed
  ansible.builtin.group:
    name: "{{ item }}"
    system: true
  loop: [postfix, ha-mail-metrics]
