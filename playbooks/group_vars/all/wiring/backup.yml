backup_directory_hosts: "{{ __databases | map(attribute='fqdn') | list }}"
backup_directory_port: "{{ mail_ports.postgresql }}"
backup_reader_user: "{{ __directory_reader }}"
backup_reader_password: "{{ directory_reader_password }}"
backup_writer_password: "{{ directory_writer_password }}"
backup_replicator_port: "{{ mail_ports.replicator_backups if __replicated and not __moving else 0 }}"
# Defaults of role dovecot, which a site sets for its mailservers.
backup_deleted_folder: >-
  {{ hostvars[groups['mailservers'] | sort | first].dovecot_deleted_folder | default('Recently deleted')
     if hostvars[groups['mailservers'] | sort | first].dovecot_deleted_days | default(14) | int else '' }}
backup_replication_password: "{{ postgresql_replication_password }}"
backup_dovecot_password: "{{ dovecot_backup_password }}"
backup_dovecot_port: "{{ mail_ports.doveadm }}"
backup_valkey: >-
  {{ {'hosts': __mailservers | map(attribute='address') | list, 'port': mail_ports.valkey | int,
      'password': valkey_backup_password} if __internet else {} }}
# As NAME:PORT, for hosts that have no agent of their own.
__own_site_agents: >-
  {{ (__databases + __mailservers) | map(attribute='fqdn') | unique | map('regex_replace', '$', ':' ~ mail_ports.site_agent) | list
     if __two_sites else [] }}
backup_site_agents: "{{ __own_site_agents }}"
backup_archive_key: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/backup_archive') }}"
backup_adds_key: "{{ 'backup_archive' in __rotation_switched }}"
# What mail_backups says, with what it leaves out.
__backup_site: "{{ mail_backups | default({}) }}"
backup_path: "{{ __backup_site.path | default('/srv/mail-backup') }}"
backup_keep: "{{ __backup_site.keep | default({'hourly': 48, 'daily': 30, 'weekly': 12, 'monthly': 12, 'yearly': 7}) }}"
backup_directory_days: "{{ __backup_site.directory_days | default(14) }}"
backup_key_kept: "{{ __backup_site.key_kept | default('') }}"
backup_places: "{{ __backup_site.places | default([]) }}"
backup_upload_rate: "{{ __backup_site.upload_rate | default(0) }}"
backup_recipients: "{{ __backup_site.recipients | default([]) }}"
# What docs/lost-control-node.md lists. roll-firewalls.yml saves the firewalls' configurations before each change.
backup_control_node: >-
  {{ ([inventory_dir, mail_secrets_dir, certificates_authority_dir, mail_state_dir ~ '/firewalls', __state_config,
       mail_service_certificate_file | default(''), mail_service_certificate_key_file | default(''),
       mail_firewall_known_hosts | default('')] | select | list)
     + [__state_config] | select | map('dirname') | product(['requirements.yml', '.gitignore']) | map('path_join') | list
     + __backup_inventories
     + __backup_inventories | map('dirname') | product(['group_vars', 'host_vars']) | map('path_join') | list }}
# Of a source that is a file not the whole directory, which may be /tmp.
__backup_inventories: >-
  {{ [ansible_inventory_sources | list, mail_sites | default([], true) | map(attribute='inventory', default=[]) | list]
     | flatten | select | list }}
backup_times: "{{ __backup_site.times | default('hourly') }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__backup_registers:
  - groups: [backups]
    alerts: [backup]
    commands:
      - name: backups
        # Not there: the site was set up by an older checkout, or this host holds what is to be backed up.
        argv: [sh, -c, "[ ! -e /usr/local/lib/ha-mail/backup-health ] || exec /usr/local/lib/ha-mail/backup-health"]
        remedy: Run mail.ha.show_backups, fix the cause, then run mail.ha.backup.
