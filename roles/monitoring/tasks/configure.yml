- name: Install the status page
  ansible.builtin.copy:
    src: consoles/
    dest: "{{ __monitoring_directory }}/consoles/"
    owner: root
    group: root
    mode: '0644'
    directory_mode: '0755'

- name: Write the configuration
  ansible.builtin.template:
    src: "{{ item.name }}.j2"
    dest: "{{ __monitoring_directory }}/{{ item.name }}"
    owner: root
    group: prometheus
    mode: '0640'
    validate: "{{ item.validate | default(omit) }}"
  loop: "{{ __monitoring_files }}"
  loop_control:
    label: "{{ item.name }}"
  no_log: "{{ item.secret | default(false) }}"
  diff: "{{ ansible_diff_mode and not item.secret | default(false) }}"

- name: Write the routes and receivers
  ansible.builtin.template:
    src: alertmanager.yml.j2
    dest: "{{ __monitoring_directory }}/alertmanager.yml"
    owner: root
    group: prometheus
    mode: '0640'
    validate: amtool check-config %s
  no_log: true
  diff: false

- name: Configure amtool
  ansible.builtin.template:
    src: amtool.yml.j2
    dest: /etc/prometheus/amtool.yml
    owner: root
    group: root
    mode: '0644'

- name: Count the time until the first drill from now
  ansible.builtin.copy:
    content: "ha_mail_drill_last_success_timestamp_seconds {{ now().timestamp() | int }}\n"
    dest: "{{ __monitoring_data }}/node-exporter/ha-mail-drill.prom"
    mode: '0644'
    force: false
  when: monitoring_drills_expected | bool

- name: Count the time until the first site drill from now
  ansible.builtin.copy:
    content: "ha_mail_site_monitored_since_timestamp_seconds {{ now().timestamp() | int }}\n"
    dest: "{{ __monitoring_data }}/node-exporter/ha-mail-site-monitored.prom"
    mode: '0644'
    force: false
  when: "'site' in monitoring_rules"

- name: Remove published metrics that nothing updates any more
  ansible.builtin.file:
    path: "{{ __monitoring_data }}/node-exporter/ha-mail-{{ item }}.prom"
    state: absent
  loop: [drill, firewall]
  when: not (monitoring_drills_expected | bool if item == 'drill' else monitoring_firewalls)

- name: Start the daemons
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: "{{ item == __monitoring_units[0] }}"
  loop: "{{ __monitoring_units }}"
  # In check mode on a bare node the units do not exist.
  when: not ansible_check_mode or __monitoring_unit_files is not changed

# Finds the changes of this run, and those of a run that was killed before its handlers.
- name: Find changes that the running daemons have not read
  mail.ha.unit_outdated_info:
    unit: "{{ item.unit }}"
    files: "{{ item.files }}"
    since: "{{ item.since }}"
  loop: "{{ __monitoring_reads }}"
  loop_control:
    label: "{{ item.unit }}, since its {{ item.since }}"
  register: __monitoring_outdated
  changed_when: __monitoring_outdated.files | length > 0
  notify: Reload or restart monitoring
