- name: Let PostgreSQL and Patroni read the node's key
  ansible.builtin.user:
    name: postgres
    groups: ha-mail-tls
    append: true

- name: Write Patroni's configuration
  ansible.builtin.template:
    src: config.yml.j2
    dest: /etc/patroni/config.yml
    owner: root
    group: "{{ 'root' if __postgresql_bare else 'postgres' }}"
    mode: '0640'
  no_log: true
  notify: Reload postgresql

- name: Reload when the certificate was renewed
  ansible.builtin.copy:
    src: reload-hook
    dest: /etc/ha-mail/tls/reload.d/postgresql
    mode: '0755'

- name: Let patronictl find the configuration
  ansible.builtin.file:
    src: /etc/patroni/config.yml
    path: /root/.config/patroni/patronictl.yaml
    state: link
    force: true

- name: Start Patroni
  ansible.builtin.systemd_service:
    name: patroni.service
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  register: __postgresql_start
  when: not __postgresql_bare

# In check mode a unit that does not exist yet cannot be started.
- name: Start the units that tell Patroni about maintenance and reinitialize replicas
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true
  loop: [ha-mail-patroni-maintenance.path, ha-mail-patroni-renew.timer]
  when: not ansible_check_mode or __postgresql_follower is not changed

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running patroni has not read
  mail.ha.unit_outdated_info:
    unit: patroni.service
    files: [/etc/patroni/config.yml, /etc/ha-mail/tls/node.crt, /etc/ha-mail/tls/ca.crt]
  register: __postgresql_outdated
  changed_when: __postgresql_outdated.files | length > 0
  notify: Reload postgresql

- name: Find changes that the running patroni reads only at its start
  mail.ha.unit_outdated_info:
    unit: patroni.service
    files: [/etc/systemd/system/patroni.service.d/ha-mail.conf]
    since: start
  register: __postgresql_outdated
  changed_when: __postgresql_outdated.files | length > 0
  notify: Restart postgresql
