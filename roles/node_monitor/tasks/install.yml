- name: Install the node exporter
  ansible.builtin.apt:
    name: "{{ __node_monitor_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101 # by default it would listen on all addresses, without TLS
  when: __node_monitor_packages is not subset(ansible_facts['packages'] | default({}))

- name: Create the group that may publish metrics
  ansible.builtin.group:
    name: ha-mail-metrics
    system: true

- name: Install the health daemon
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [node-monitor]
