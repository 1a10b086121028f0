__webmail_site: "{{ mail_webmail | default({}, true) }}"
__webmail: "{{ __webmail_site.enabled | default(false) | bool }}"
__webmail_port: "{{ __webmail_site.port | default(8444, true) | int }}"
webmail_address: "{{ mail_address }}"
webmail_ports: "{{ mail_ports }}"
webmail_loadbalancers: "{{ dovecot_loadbalancers }}"
webmail_seats: "{{ __seats }}"
webmail_service_name: "{{ mail_service_name }}"
webmail_message_size_limit: "{{ postfix_message_size_limit | default(52428800) }}"
webmail_directory_hosts: "{{ __directory_nearest_first }}"
webmail_secret: "{{ lookup('mail.ha.secret', mail_secrets_dir ~ '/webmail') if __webmail else '' }}"
webmail_directory_password: "{{ webmail_secret if __webmail else '' }}"

__webmail_registers:
  - groups: [mailservers]
    enabled: "{{ __webmail }}"
    alerts: [webmail]
    commands:
      - name: webmail
        # Without the file, mail.ha.site has not run since webmail was turned on.
        argv: [sh, -c, '[ ! -e "$0" ] || exec "$0" check "$@" 2>&1', /usr/local/lib/ha-mail/webmail-admin,
               "{{ mail_address }}", "{{ mail_ports.webmail | string }}"]
        remedy: See "journalctl -u 'ha-mail-webmail*'", and restart those units; mail is not affected.
    drift: {packages: [roundcube*]}
