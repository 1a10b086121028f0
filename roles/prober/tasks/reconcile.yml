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
