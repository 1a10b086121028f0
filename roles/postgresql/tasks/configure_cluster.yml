# Runs once, because the settings belong to the whole cluster. Patroni answers before PostgreSQL runs, with 404 before the cluster exists.
- name: Read the cluster's settings
  ansible.builtin.uri:
    url: "{{ __postgresql_api }}/config"
    ca_path: "{{ __postgresql_tls_dir }}/ca.crt"
    timeout: 10
  check_mode: false
  run_once: true
  register: __postgresql_settings
  retries: "{{ 1 if ansible_check_mode else postgresql_health_timeout }}"
  delay: 1
  until: __postgresql_settings.status == 200
  failed_when: false

- name: Check that Patroni answered
  ansible.builtin.assert:
    that: __postgresql_settings.status == 200 or ansible_check_mode
    fail_msg: >-
      Patroni on {{ inventory_hostname }} did not show the cluster's settings: {{ __postgresql_settings.msg }} ({{ __postgresql_api }}/config).
      Expected status 200 within {{ postgresql_health_timeout }} s. Look at journalctl -u patroni here and at the health of etcd.
    quiet: true
  run_once: true

# Replaces all settings, so that those removed from the inventory are removed from the cluster too. Only state is kept (vars/main.yml).
# In check mode the same command shows the settings instead of replacing them.
- name: Change the cluster's settings
  ansible.builtin.command:
    # With two sites the settings are replaced in a transaction that a promotion cannot slip into.
    argv: >-
      {{ ['patronictl', 'show-config'] if ansible_check_mode
         else ['/usr/local/lib/ha-mail/site', 'database-settings'] if postgresql_far_members
         else ['patronictl', 'edit-config', '--force', '--replace', '-'] }}
    stdin: "{{ __postgresql_wanted | to_json }}"
  check_mode: false
  run_once: true
  changed_when: true
  register: __postgresql_apply
  loop: "{{ [__postgresql_difference | join(', ')] | select | list if __postgresql_settings.status == 200 else [] }}"
  loop_control: {label: "differing: {{ item }}"}

# Patroni writes its copy of the settings when it has applied them, and knows by then whether they wait for a restart.
- name: Wait until this member has applied the new settings
  ansible.builtin.slurp:
    src: "{{ __postgresql_data_dir }}/patroni.dynamic.json"
  register: __postgresql_copy
  retries: 60
  delay: 1
  until: __postgresql_copy is succeeded and __postgresql_copy.content | b64decode | from_json == __postgresql_wanted
  when: __postgresql_apply is changed and not ansible_check_mode
