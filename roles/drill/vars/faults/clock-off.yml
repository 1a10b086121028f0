# The clock of this node's Postfix, Dovecot, Patroni and PostgreSQL goes five seconds ahead, and back. libfaketime tells them so, for stepping
# the clock would hit whatever else shares it. They are started with it, and with the right time, before mail is watched. Processes that
# Dovecot chroots do not see the file and keep the right time.
__drill_where: mailserver
__drill_least: 40
__drill_packages: [libfaketime]
__drill_prepare: |
  dpkg -L libfaketime | grep -m1 'libfaketimeMT\.so\.1$' >$here/preload || exit
  echo +0 >$here/faketimerc
  chmod 0644 $here/preload $here/faketimerc
  for unit in postfix dovecot patroni; do
      mkdir -p /run/systemd/system/$unit.service.d
      printf '%s\n' '[Service]' "BindReadOnlyPaths=$here/preload:/etc/ld.so.preload" "BindReadOnlyPaths=$here/faketimerc:/etc/faketimerc" \
          >/run/systemd/system/$unit.service.d/ha-mail-drill.conf
  done
  systemctl daemon-reload
  systemctl restart postfix dovecot patroni
# The file is read every ten seconds. PostgreSQL says whether it was believed; without that there is no fault to be judged.
__drill_break: |
  echo +5 >$here/faketimerc
  there() { cd / && runuser -u postgres -- psql --port={{ drill_directory_port }} -XAtqc 'SELECT extract(epoch FROM clock_timestamp())::int'; }
  ahead() { [ $(($(there) - $(date +%s))) -ge 4 ]; }
  for _ in $(seq 20); do ahead && break; sleep 1; done
  ahead
__drill_mend: echo +0 >$here/faketimerc
__drill_restore: |
  rm -f /run/systemd/system/{postfix,dovecot,patroni}.service.d/ha-mail-drill.conf
  systemctl daemon-reload
  systemctl restart postfix dovecot patroni
  [ -s /etc/ld.so.preload ] || rm -f /etc/ld.so.preload
  [ -s /etc/faketimerc ] || rm -f /etc/faketimerc
# The system's clock, which is the one that is checked, stays right.
__drill_alerts: {}
