# No mailserver delivers: what Postfix accepts stays in its queues, and all of it comes at once when that is over, beside the mail of that moment. Not
# the outage is the test but its end: a backlog that takes processors from checks and accepted mail would make the next outage.
__drill_where: mailserver
__drill_nodes: "{{ drill_mailservers | length }}"
# Long enough for more mail than is stored within the time for which clients are watched afterwards.
__drill_least: 150
__drill_ledger: {rate: 2}
# Nobody may connect to Dovecot's socket, or to those of the seats. scache holds the open sessions; one that is in use
# gets there a moment later. A reload would close them too, but also delays SMTP clients by a second.
__drill_break: |
  socket=$(postconf -hx virtual_transport) socket=${socket#lmtp:unix:}
  [ -S $socket ] && stat -c %a $socket >$here/mode && chmod 0 $socket /run/ha-mail-lmtp &&
      for _ in 1 2 3 4 5; do pkill -x scache || true; sleep 0.3; done
__drill_mend: |
  socket=$(postconf -hx virtual_transport) socket=${socket#lmtp:unix:}
  [ -e $here/mode ] && chmod $(cat $here/mode) $socket && chmod 700 /run/ha-mail-lmtp && rm $here/mode && postqueue -f
# The check tolerates undelivered mail for 60 s.
__drill_alerts: {CheckFailed check=postfix_queue: 150, LocalMailDelayed: 480}
# The prober dates an outage back by up to one round trip.
__drill_may_page: {ServiceDown service=round_trip: "{{ drill_alert_thresholds.round_trip_down_seconds - 60 }}"}
