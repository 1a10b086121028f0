postgresql_members: "{{ __databases }}"
postgresql_address: "{{ mail_address }}"
postgresql_port: "{{ mail_ports.postgresql }}"
postgresql_patroni_port: "{{ mail_ports.patroni }}"
postgresql_etcd_hosts: "{{ __databases | map(attribute='fqdn') | map('regex_replace', '$', ':' ~ mail_ports.etcd_client) | list }}"
postgresql_client_addresses: "{{ (__mailservers + __databases + __backups + __far_nodes) | map(attribute='address') | unique | list }}"
postgresql_backup_hosts: "{{ __backups }}"
postgresql_far_members: "{{ __far_databases }}"
postgresql_patroni_ttl: "{{ __objectives.timers.postgresql_patroni_ttl }}"
postgresql_patroni_loop_wait: "{{ __objectives.timers.postgresql_patroni_loop_wait }}"
postgresql_patroni_retry_timeout: "{{ __objectives.timers.postgresql_patroni_retry_timeout }}"
postgresql_patroni_primary_start_timeout: "{{ __objectives.timers.postgresql_patroni_primary_start_timeout }}"
postgresql_patroni_synchronous_mode: "{{ __objectives.timers.postgresql_patroni_synchronous_mode }}"
postgresql_patroni_synchronous_node_count: "{{ __objectives.timers.postgresql_patroni_synchronous_node_count }}"
postgresql_patroni_synchronous_mode_strict: "{{ __objectives.timers.postgresql_patroni_synchronous_mode_strict }}"
postgresql_fence_timeout: "{{ __objectives.timers.postgresql_fence_timeout }}"
# Secrets are generated once, on the control node, one file for each. Variables of the same names in the inventory override them.
postgresql_superuser_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/postgresql_superuser') }}"
postgresql_replication_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/postgresql_replication') }}"
postgresql_rewind_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/postgresql_rewind') }}"
postgresql_changed_passwords: >-
  {{ __rotation_switched | select('match', 'postgresql_') | map('replace', 'postgresql_', '') | list }}
postgresql_patroni_api_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/patroni_api') }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_members: "{{ __databases | map(attribute='name') | list }}"
cluster_gate_patroni_url: "https://{{ inventory_hostname }}.{{ mail_internal_domain }}:{{ mail_ports.patroni }}"
__postgresql_registers:
  - groups: [databases]
    scrape: [{job: patroni, url: "{{ cluster_gate_patroni_url }}/metrics"}]
    alerts: [postgresql]
    commands:
      - name: fast failover of the database
        # Without the unit, the node was set up by an older release.
        argv: [sh, -c, "if [ -e /etc/systemd/system/ha-mail-patroni-fence.service ]; \
               then exec cat /run/ha-mail-patroni-fence/status; fi; echo healthy"]
        expected: healthy
        remedy: See "journalctl -u ha-mail-patroni-fence", or run mail.ha.site with --tags postgresql.
    checks:
      patroni: {url: "{{ cluster_gate_patroni_url }}", members: "{{ cluster_gate_members }}"}
    drift: {subjects: [postgresql], packages: [postgresql*, patroni*]}
