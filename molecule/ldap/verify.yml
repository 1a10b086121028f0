- name: Each mail server reaches both LDAP servers, and publishes that
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Run what the timer runs
      ansible.builtin.systemd_service:
        name: ha-mail-ldap-sync.service
        state: started

    - name: Read the metrics
      ansible.builtin.command: grep -c '^ha_mail_ldap_server_up.* 1.0$' /run/ha-mail-metrics/ldap.prom
      register: __verify_up
      changed_when: false
      failed_when: __verify_up.stdout != '2'

    - name: Check that the health check fails without the proxy
      ansible.builtin.command: >-
        unshare --mount sh -c 'mount -t tmpfs none /run/ha-mail-ldap-proxy && /usr/local/lib/ha-mail/ldap-sync servers'
      register: __verify_without
      changed_when: false
      failed_when: "'The proxy does not answer' not in __verify_without.stderr"
