# The archive's files and their owner stay: only expiry and erasure delete mail.
- name: Remove the archive's service and the auditors' access # noqa: command-instead-of-module
  ansible.builtin.shell:
    cmd: |
      set -e
      for unit in {{ __archive_units | reverse | join(' ') }}; do
        if [ -e "/etc/systemd/system/$unit" ]; then
          systemctl disable --now "$unit"
          if systemctl is-failed --quiet "$unit"; then systemctl reset-failed "$unit"; fi
          rm "/etc/systemd/system/$unit"
        fi
      done
      systemctl daemon-reload
      rm -rf /var/lib/ha-mail-archive/.ssh /usr/local/lib/ha-mail/archive /etc/ha-mail/archive
    removes: /etc/ha-mail/archive
