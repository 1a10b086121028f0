- name: Remove the DNS check # noqa: command-instead-of-module
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl disable --now ha-mail-dns-check.timer
      systemctl stop ha-mail-dns-check.service
      if systemctl is-failed --quiet ha-mail-dns-check.service; then
        systemctl reset-failed ha-mail-dns-check.service
      fi
      rm -f /etc/ha-mail/dns-check.json /run/ha-mail-metrics/dns-check.prom /usr/local/lib/ha-mail/check-dns
      rm -f /etc/systemd/system/ha-mail-dns-check.service /etc/systemd/system/ha-mail-dns-check.timer
      systemctl daemon-reload
    removes: /etc/systemd/system/ha-mail-dns-check.timer
