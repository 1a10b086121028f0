# The accounts stay, and cannot log in until they get a password. The packages stay, because other roles share them.
- name: Remove the proxy and the synchronization of LDAP # noqa: command-instead-of-module
  ansible.builtin.shell:
    cmd: |
      set -e
      for unit in {{ __ldap_units | reverse | join(' ') }}; do
        if [ -e "/etc/systemd/system/$unit" ]; then
          systemctl disable --now "$unit"
          if systemctl is-failed --quiet "$unit"; then systemctl reset-failed "$unit"; fi
          rm "/etc/systemd/system/$unit"
        fi
      done
      systemctl daemon-reload
      rm -rf /run/ha-mail-metrics/ldap.prom /usr/local/lib/ha-mail/ldap-sync /etc/dovecot/ldap.conf /etc/ha-mail/ldap
    removes: /etc/ha-mail/ldap
