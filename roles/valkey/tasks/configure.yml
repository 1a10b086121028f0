- name: Write the configuration of Valkey
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/ha-mail/{{ item }}
    owner: root
    group: "{{ 'root' if ansible_check_mode and __valkey_installed is changed else 'valkey' }}"
    mode: '0640'
    validate: "{{ 'haproxy -c -f %s' if item == 'valkey-proxy.cfg' else omit }}"
  loop: "{{ __valkey_units | map(attribute='configuration') | unique }}"
  diff: false # passwords

- name: Write the units of Valkey
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __valkey_units | map(attribute='name') }}"
  register: __valkey_unit_files

- name: Install the certificate hook of Valkey
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/valkey
    owner: root
    group: root
    mode: '0755'

- name: Find changes that the running daemons have not read
  mail.ha.unit_outdated_info:
    unit: "{{ item.name }}"
    files: >-
      {{ ['/etc/ha-mail/' ~ item.configuration, '/etc/systemd/system/' ~ item.name] + item.programs | default([]) }}
    since: start
  loop: "{{ __valkey_units if __valkey_enabled.files | selectattr('path', 'search', 'ha-mail-') | list else [] }}"
  loop_control:
    label: "{{ item.name }}"
  register: __valkey_outdated
  changed_when: __valkey_outdated.files | length > 0
  notify: Restart valkey

- name: Start Valkey
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: "{{ item == __valkey_units[0].name }}"
  loop: "{{ __valkey_units | map(attribute='name') }}"
  when: not ansible_check_mode or __valkey_unit_files is not changed
