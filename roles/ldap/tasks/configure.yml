- name: Create the directory for the settings of LDAP
  ansible.builtin.file:
    path: /etc/ha-mail/ldap
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Write the settings of the synchronization, and the trusted certificates
  ansible.builtin.copy:
    content: "{{ (__ldap_settings | to_nice_json) if item == 'settings.json' else ldap_server.ca | default('') }}\n"
    dest: /etc/ha-mail/ldap/{{ item }}
    owner: root
    group: "{{ omit if ansible_check_mode else 'ha-mail-ldap' }}"
    mode: '0640'
  loop: [settings.json, ca.crt]
  no_log: true

- name: Configure the proxy of LDAP
  ansible.builtin.template:
    src: proxy.cfg.j2
    dest: /etc/ha-mail/ldap/proxy.cfg
    owner: root
    group: root
    mode: '0644'
    validate: haproxy -c -f %s

- name: Install the units of LDAP
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __ldap_units }}"
  register: __ldap_units_written

- name: Start the proxy and the synchronization, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop: [ha-mail-ldap-proxy.service, ha-mail-ldap-sync.timer]
  when: not ansible_check_mode or __ldap_units_written is not changed

- name: Find changes that the running proxy has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-ldap-proxy.service
    files: [/etc/ha-mail/ldap/proxy.cfg, /etc/ha-mail/ldap/ca.crt, /etc/systemd/system/ha-mail-ldap-proxy.service]
    since: start
  register: __ldap_outdated
  changed_when: __ldap_outdated.files | length > 0
  notify: Restart ha-mail-ldap-proxy

# Role dovecot includes it, and reloads Dovecot if it is newer.
- name: Configure how Dovecot checks passwords
  ansible.builtin.template:
    src: dovecot.conf.j2
    dest: /etc/dovecot/ldap.conf
    owner: root
    group: root
    mode: '0600'
  no_log: true
