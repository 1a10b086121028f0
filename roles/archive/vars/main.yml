__archive_settings:
  path: "{{ archive_path }}"
  secret: "{{ archive_secret }}"
  former_keys: "{{ archive_former_keys }}"
  sources: "{{ archive_sources | mail.ha.only_keys('name', 'address', 'fqdn') }}"
  journal_port: "{{ archive_journal_port }}"
  probe_domain: "{{ archive_probe_domain | lower }}"
  database:
    host: "{{ archive_directory_hosts | join(',') }}"
    port: "{{ archive_directory_port }}"
    dbname: mail
    user: "{{ archive_directory_user }}"
    password: "{{ archive_directory_password }}"
    sslmode: verify-full
    sslrootcert: /etc/ha-mail/tls/ca.crt
    connect_timeout: 5
    keepalives_idle: 5
    keepalives_interval: 2
    keepalives_count: 3
    options: -c statement_timeout=120s
    application_name: archive
  doveadm_port: "{{ archive_dovecot_port }}"
  doveadm_password: "{{ archive_dovecot_password }}"
  retention: "{{ dict(archive_retention | map('mail.ha.domain_name') | zip(archive_retention.values())) }}"
  second_copy: "{{ archive_second_copy.location | default('') }}"
  second_copy_port: "{{ archive_second_copy.port | default(22, true) | int }}"
  second_copy_host_key: "{{ archive_second_copy.host_key | default('', true) | trim }}"
  head_command: "{{ archive_head_command }}"
  forward_host: "{{ archive_forward.host | default('') }}"
  forward_port: "{{ archive_forward.port | default(25, true) | int }}"
  forward_address: "{{ archive_forward.address | default('') }}"
  forward_tls: "{{ archive_forward.tls | default('verify', true) }}"
