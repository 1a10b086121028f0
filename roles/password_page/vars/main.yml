__password_page_settings:
  address: "{{ password_page_address }}"
  port: "{{ password_page_port | int }}"
  loadbalancers: "{{ password_page_loadbalancers }}"
  service_name: "{{ password_page_service_name }}"
  minimum_length: "{{ password_page_minimum_length | int }}"
  database:
    hosts: "{{ password_page_directory_hosts }}"
    port: "{{ password_page_directory_port | int }}"
    password: "{{ password_page_directory_password }}"
    database: mail
    user: mail_writer
    ca_file: /etc/ha-mail/tls/ca.crt
