- name: Check the intervals and timeouts of the prober
  ansible.builtin.assert:
    that: __prober_too_short | length == 0
    fail_msg: >-
      prober_{{ __prober_too_short | join(', prober_') }}: found less than 1, expected at least 1 second. Correct the
      inventory.
    quiet: true
  vars:
    __prober_too_short: >-
      {{ __prober_settings | dict2items | selectattr('key', 'search', 'interval|timeout')
         | selectattr('value', 'lt', 1) | map(attribute='key') | list }}

# PostgreSQL does not admit monitors, and they should not see the writer's password.
- name: Find a database node that can create the probe accounts
  ansible.builtin.ping:
  delegate_to: "{{ item }}"
  loop: "{{ prober_directory_nodes }}"
  loop_control:
    break_when: __prober_databases.ping is defined
  register: __prober_databases
  ignore_unreachable: true

- name: With two sites, read the mode of this one
  ansible.builtin.uri:
    url: http://127.0.0.1:{{ prober_site_status_port }}/
    use_proxy: false
  delegate_to: "{{ __prober_database }}"
  register: __prober_site
  until: __prober_site.status == 200
  retries: 5
  delay: 2
  when: prober_site_agents | length > 0 and not ansible_check_mode

# Both sites use the same accounts, and only the active one can write to the directory.
- name: Create a probe account on each seat
  mail.ha.mail_directory:
    connection: "{{ prober_directory | combine({'password': prober_directory_password}) }}"
    domains: [{name: "{{ prober_domain }}"}]
    accounts: "{{ __prober_accounts }}"
    probes: true
  delegate_to: "{{ __prober_database }}"
  # In check mode the directory, or a new seat in it, may not exist yet.
  when: not ansible_check_mode and __prober_site.json.mode | default('active') == 'active'

- name: Write the configuration of the prober
  ansible.builtin.copy:
    content: "{{ __prober_settings | combine({'site_agents': prober_site_agents} if prober_site_agents else {}) | to_nice_json }}\n"
    dest: /etc/ha-mail/prober.json
    owner: root
    group: "{{ 'root' if ansible_check_mode and __prober_user is changed else 'ha-mail-prober' }}"
    mode: '0640'
  no_log: true
  diff: false
  notify: Restart prober

- name: Find out whether this host is a monitor already
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-prober.service
    get_checksum: false
  register: __prober_earlier_unit

- name: Inherit the histories of other hosts
  ansible.builtin.import_tasks: inherit.yml
  when: not __prober_earlier_unit.stat.exists and not ansible_check_mode

- name: Write the unit of the prober
  ansible.builtin.template:
    src: ha-mail-prober.service.j2
    dest: /etc/systemd/system/ha-mail-prober.service
    owner: root
    group: root
    mode: '0644'
  register: __prober_unit
  notify: Restart prober

- name: Start the prober
  ansible.builtin.systemd_service:
    name: ha-mail-prober.service
    state: started
    enabled: true
    daemon_reload: true
  register: __prober_started
  when: not ansible_check_mode or __prober_unit is not changed

- name: Find changes that the running prober has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-prober.service
    files:
      - /usr/local/lib/ha-mail/prober
      - /etc/ha-mail/prober.json
      - /etc/systemd/system/ha-mail-prober.service
    since: start
  register: __prober_outdated
  changed_when: __prober_outdated.files | length > 0
  notify: Restart prober
