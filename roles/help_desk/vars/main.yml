__help_desk_settings:
  name: "{{ help_desk_name }}"
  members: "{{ help_desk_members | mail.ha.only_keys('name', 'address', 'fqdn') }}"
  port: "{{ help_desk_port | int }}"
  staff: >-
    {{ dict(help_desk_staff | map(attribute='name')
            | zip(help_desk_staff | map(attribute='domains', default=[]) | map('mail.ha.canonical'))) }}
  store: "{{ help_desk_store }}"
  submission_ports: "{{ help_desk_submission_ports | map('int') | list }}"
  login_guard_port: "{{ help_desk_login_guard_port | int }}"
  purge_folder: "{{ help_desk_purge_folder }}"
  checks: "{{ help_desk_checks }}"
  database:
    hosts: "{{ help_desk_directory_hosts }}"
    port: "{{ help_desk_directory_port | int }}"
    password: "{{ help_desk_directory_password }}"
    database: mail
    user: mail_writer
    ca_file: /etc/ha-mail/tls/ca.crt
