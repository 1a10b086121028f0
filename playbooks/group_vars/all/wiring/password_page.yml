__password_page_site: "{{ mail_password_page | default({}, true) }}"
__password_page: "{{ __password_page_site.enabled | default(false) | bool }}"
__password_page_port: "{{ __password_page_site.port | default(8443, true) | int }}"
password_page_address: "{{ mail_address }}"
password_page_port: "{{ mail_ports.password_page }}"
password_page_loadbalancers: "{{ dovecot_loadbalancers }}"
password_page_service_name: "{{ mail_service_name }}"
password_page_minimum_length: "{{ __password_page_site.minimum_length | default(12, true) | int }}"
password_page_directory_hosts: "{{ directory_hosts }}"
password_page_directory_port: "{{ mail_ports.postgresql }}"
password_page_directory_password: "{{ directory_writer_password }}"

__password_page_registers:
  - groups: [mailservers]
    enabled: "{{ __password_page }}"
    alerts: [password_page]
    commands:
      - name: password page
        argv: [sh, -c,
               "[ ! -e /etc/ha-mail/password-page.json ] || exec /usr/local/lib/ha-mail/password-page check 2>&1"]
        remedy: See "journalctl -u ha-mail-password-page", and restart that unit; mail is not affected.
