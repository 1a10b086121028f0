valkey_address: "{{ mail_address }}"
valkey_servers: "{{ __mailservers }}"
# The databases are an odd number, and the gates and check-redundancy.yml already protect their majority.
valkey_sentinels: >-
  {{ (__databases + (__mailservers if __databases | length < 3 else [])) | map(attribute='address') | unique }}
valkey_ports:
  server: "{{ mail_ports.valkey }}"
  sentinel: "{{ mail_ports.valkey_sentinel }}"
  read: "{{ mail_ports.valkey_read }}"
  write: "{{ mail_ports.valkey_write }}"
valkey_on_load_balancer: "{{ __is_loadbalancer }}"
valkey_admin_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/valkey_admin') if __internet else '' }}"
valkey_client_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/valkey_client') if __internet else '' }}"
valkey_backup_password: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/valkey_backup') if __internet else '' }}"
valkey_further_passwords:
  admin: >-
    {{ query('mail.ha.secret', mail_secrets_dir ~ '/valkey_admin.next', mail_secrets_dir ~ '/valkey_admin.previous',
             optional=true) }}
  client: >-
    {{ query('mail.ha.secret', mail_secrets_dir ~ '/valkey_client.next', mail_secrets_dir ~ '/valkey_client.previous',
             optional=true) }}
  backup: >-
    {{ query('mail.ha.secret', mail_secrets_dir ~ '/valkey_backup.next', mail_secrets_dir ~ '/valkey_backup.previous',
             optional=true) }}

__valkey_registers:
  - groups: [mailservers, databases]
    enabled: "{{ __internet }}"
    commands:
      - name: valkey
        argv: [cat, /run/ha-mail-valkey-agent/status]
        expected: healthy
        remedy: See "journalctl -u 'ha-mail-valkey*'" and roles/valkey/README.md.
    drift: {packages: [valkey*]}
