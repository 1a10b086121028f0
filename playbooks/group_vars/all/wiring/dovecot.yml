dovecot_service_name: "{{ mail_service_name }}"
dovecot_mail_path: "{{ mail_store_path | default('/srv/mail') }}"
dovecot_next_mail_path: "{{ mail_store_next_path | default('', true) }}"
# Wherever somebody may have a mailbox open, as vrrp-fence and end-sessions take it.
__mail_places: "{{ [dovecot_mail_path, dovecot_next_mail_path] | select | join(':') }}"
dovecot_directory_sockets: "{{ __directory_socket }}"
dovecot_directory_hosts: "{{ __directory_remote }}"
dovecot_directory_port: "{{ mail_ports.postgresql }}"
dovecot_directory_user: "{{ __directory_reader }}"
dovecot_directory_password: "{{ directory_reader_password }}"
dovecot_address: "{{ mail_address }}"
dovecot_guard_secret: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/login_guard') }}"
dovecot_backup_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/dovecot_backup') }}"
dovecot_replicator_port: "{{ mail_ports.replicator if __replicated else 0 }}"
dovecot_seats: "{{ __seats }}"
dovecot_peers: "{{ __mailservers }}"
dovecot_far_peers: "{{ __far_mailservers }}"
dovecot_far_seats: "{{ __far_seats }}"
dovecot_loadbalancers: "{{ __loadbalancers | map(attribute='address') | list }}"
dovecot_metrics_port: "{{ mail_ports.dovecot_metrics if __monitored else 0 }}"
dovecot_internet: "{{ __internet }}"
dovecot_ldap: "{{ __ldap }}"
dovecot_password_page: "{{ __password_page }}"
dovecot_ports: "{{ mail_ports }}"
dovecot_services: "{{ __services | selectattr('daemon', 'equalto', 'dovecot') | mail.ha.only_keys('name', 'protocol', 'tls') }}"
# Enough for all accounts while one mailserver is away.
__mailserver_size: >-
  {{ mail_expected_accounts | default(500)
     | mail.ha.mailserver_size(groups['mailservers'] | default([]) | length, mail_seats | default([]) | length,
                               groups['mailservers'] | default([]) | map('extract', hostvars)
                               | map(attribute='mail_rack', default='') | select | list | length > 0) }}
dovecot_imap_process_limit: "{{ __mailserver_size.sessions }}"
dovecot_login_client_limit: "{{ __mailserver_size.login_clients }}"
dovecot_open_files: "{{ [16384, 3 * __mailserver_size.login_clients] | max }}"
dovecot_health_memory: "{{ __objectives.timers.dovecot_health_memory }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_seats: "{{ dict(mail_seats | map(attribute='name') | zip(mail_seats | map(attribute='address'))) }}"
__dovecot_registers:
  - groups: [mailservers]
    scrape: [{job: dovecot, url: "http://127.0.0.1:{{ mail_ports.dovecot_metrics }}/metrics"}]
    commands:
      - name: Dovecot
        argv: [/usr/local/lib/ha-mail/dovecot-health-probe, "{{ mail_ports.health_dovecot }}"]
        remedy: Look at "journalctl -u dovecot".
    checks:
      dovecot: {seats: "{{ cluster_gate_seats }}"}
    drift: {subjects: [dovecot], packages: [dovecot*], sysctl_files: [/etc/sysctl.d/70-dovecot.conf]}
