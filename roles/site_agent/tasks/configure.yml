# Before Patroni first starts, so that a new site copies the directory instead of creating one.
- name: Record which site is active, if that is not known yet
  ansible.builtin.command:
    argv: ["{{ __site_agent_program }}", init, "--first={{ __site_agent_first | default('') }}"]
    stdin: "{{ __site_agent_settings | to_json }}"
  register: __site_agent_init
  changed_when: __site_agent_init.stdout_lines[-1:] == ['changed']
  failed_when: false # the next task fails for all hosts, and says why
  run_once: true
  when: not ansible_check_mode

- name: Check that the site knows its place
  ansible.builtin.assert:
    that: __site_agent_init.rc == 0
    fail_msg: "{{ __site_agent_init.stderr }}"
    quiet: true
  when: not ansible_check_mode

- name: Write the settings
  ansible.builtin.copy:
    content: >-
      {{ __site_agent_settings | combine({'dns': site_agent_dns} if inventory_hostname in site_agent_own.databases else {})
         | to_nice_json }}
    dest: /etc/ha-mail/site.json
    mode: '0600'
  no_log: "{{ site_agent_dns | length > 0 }}"

- name: Configure the tunnel for deliveries
  ansible.builtin.template:
    src: tunnel.conf.j2
    dest: /etc/ha-mail/site-tunnel.conf
    mode: '0644'
  when: __site_agent_is_mailserver

- name: Write the units
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: /etc/systemd/system/{{ item }}
    mode: '0644'
  loop: "{{ __site_agent_units }}"
  register: __site_agent_written

- name: Find changes that the running services have not read
  mail.ha.unit_outdated_info:
    unit: "{{ item }}"
    files: "{{ __site_agent_inputs[item] + ['/etc/systemd/system/' ~ item] }}"
    since: start
  loop: "{{ __site_agent_units }}"
  register: __site_agent_outdated

# All nodes may restart it at once: a ticket outlasts the restart.
- name: Run the services
  ansible.builtin.systemd_service:
    name: "{{ item.item }}"
    state: "{{ 'restarted' if item.files else 'started' }}"
    enabled: true
    daemon_reload: true
  loop: "{{ __site_agent_outdated.results }}"
  loop_control:
    label: "{{ item.item }}"
  when: not ansible_check_mode or __site_agent_written is not changed
