- name: Remove the password page # noqa: command-instead-of-module
  ansible.builtin.shell:
    cmd: |
      set -e
      if [ -e /etc/systemd/system/ha-mail-password-page.service ]; then
        systemctl disable --now ha-mail-password-page.service
        rm /etc/systemd/system/ha-mail-password-page.service
        systemctl daemon-reload
      fi
      rm -f /usr/local/lib/ha-mail/password-page /etc/ha-mail/password-page.json
    removes: /etc/ha-mail/password-page.json
