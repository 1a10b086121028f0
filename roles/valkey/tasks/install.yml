- name: Refuse limits that Valkey cannot work with
  ansible.builtin.fail:
    msg: >-
      valkey_max_memory_mib and valkey_down_after_ms: found {{ valkey_max_memory_mib }} and {{ valkey_down_after_ms }},
      expected at least 16 and 1000. Correct the inventory.
  when: valkey_max_memory_mib | int < 16 or valkey_down_after_ms | int < 1000

- name: Install the packages of Valkey
  ansible.builtin.apt:
    name: "{{ __valkey_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  register: __valkey_installed
  when: __valkey_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the agent of Valkey
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [valkey-node]

- name: Find the enabled units
  ansible.builtin.find:
    paths: /etc/systemd/system/multi-user.target.wants
    patterns: >-
      {{ ['ha-mail-valkey*', 'valkey-server.service'] + (['haproxy.service'] if __valkey_owns_haproxy else []) }}
    file_type: link
  vars:
    __valkey_owns_haproxy: "{{ __valkey_has_server and not valkey_on_load_balancer }}"
  register: __valkey_enabled

- name: Disable the packages' own units, and a server or Sentinel that this node no longer has
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: >-
    {{ __valkey_enabled.files | map(attribute='path') | map('basename')
       | difference(__valkey_units | map(attribute='name')) | sort }}
