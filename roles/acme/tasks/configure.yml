- name: Write the configuration of the renewal program
  ansible.builtin.copy:
    content: "{{ __acme_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/acme.json
    owner: root
    group: root
    mode: '0600'
  no_log: true
  diff: false

- name: Write the renewal units
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: [ha-mail-acme.service, ha-mail-acme.timer]
  register: __acme_units

- name: Start the renewal timer
  ansible.builtin.systemd_service:
    name: ha-mail-acme.timer
    state: started
    enabled: true
    daemon_reload: "{{ __acme_units is changed }}"
  when: not ansible_check_mode or __acme_units is not changed
