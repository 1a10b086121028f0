# Not whether a server answers: delivery needs none, and a mail server must be repairable while LDAP is down.
- name: Check that the proxy runs; if not, see "journalctl -u ha-mail-ldap-proxy"
  ansible.builtin.command: /usr/local/lib/ha-mail/ldap-sync servers
  register: __ldap_servers
  changed_when: false
  until: __ldap_servers.rc == 0
  retries: 15
  delay: 2
