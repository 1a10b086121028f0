__ldap_site: "{{ mail_ldap | default({}, true) }}"
__ldap: "{{ __ldap_site | length > 0 }}"
ldap_server: "{{ __ldap_site | dict2items | rejectattr('value', 'none') | items2dict }}"
ldap_port: "{{ __ldap_site.port | default(636, true) | int }}"
ldap_proxy_port: "{{ mail_ports.ldap_proxy }}"
ldap_on_load_balancer: "{{ __is_loadbalancer }}"
ldap_excluded_domain: "{{ prober_domain }}"
ldap_directory_hosts: "{{ directory_hosts }}"
ldap_directory_port: "{{ mail_ports.postgresql }}"
ldap_directory_password: "{{ directory_writer_password }}"

__ldap_registers:
  - groups: [mailservers]
    enabled: "{{ __ldap }}"
    alerts: [ldap]
    commands:
      # Not the servers or the synchronization, which have alerts: they are no reason to hold up an upgrade.
      - name: LDAP proxy
        argv: [sh, -c, "[ ! -e /etc/ha-mail/ldap ] || exec /usr/local/lib/ha-mail/ldap-sync servers 2>&1"]
        remedy: See "journalctl -u ha-mail-ldap-proxy", and restart that unit.
