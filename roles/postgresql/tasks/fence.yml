- name: Write the settings of the fast failover
  ansible.builtin.copy:
    content: "{{ __postgresql_fence_settings | to_nice_json }}\n"
    dest: /etc/patroni/ha-mail-fence.json
    mode: '0644'

- name: Write the unit of the fast failover
  ansible.builtin.copy:
    src: ha-mail-patroni-fence.service
    dest: /etc/systemd/system/ha-mail-patroni-fence.service
    mode: '0644'
  register: __postgresql_fence_unit

- name: Find changes that the running fast failover has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-patroni-fence.service
    files:
      - /etc/patroni/ha-mail-fence.json
      - /etc/systemd/system/ha-mail-patroni-fence.service
      - /usr/local/lib/ha-mail/patroni-fence
    since: start
  register: __postgresql_fence_outdated

# All members may restart it at once: without it, a failover only takes longer.
- name: Run the fast failover
  ansible.builtin.systemd_service:
    name: ha-mail-patroni-fence.service
    state: "{{ 'restarted' if __postgresql_fence_outdated.files else 'started' }}"
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __postgresql_fence_unit is not changed
