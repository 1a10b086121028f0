# Before the packages, whose own units would listen on all addresses without a password.
- name: Write the units
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __monitoring_units }}"
  register: __monitoring_unit_files

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ monitoring_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: monitoring_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install cluster-verdict
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [cluster-verdict]

- name: Install the certificate reload hook
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/monitoring
    owner: root
    group: root
    mode: '0755'
