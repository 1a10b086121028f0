# Two nodes at once, the database leader among them: no majority is left, so nothing may be written, and nothing be lost.
__drill_where: mailserver
__drill_nodes: 2
__drill_break: isolate
__drill_mend: rejoin
# It fails closed, in seconds after the fault. With a majority mailboxes would be back within 5 s, the second node is cut some seconds after
# the first, and the survivor gives up its seats when the store has not taken a write for 4 s. A new leader would be there within 30 s, with a
# majority, so only what is refused after that says anything. Postfix may accept and queue, or answer 4xx.
__drill_closed: {directory_write: 30}
# Where each mailbox lies on two mailservers, those stay open that have a copy on the third one.
__drill_closed_shared: {imap: 15}
__drill_alerts:
  NodeUnreachable: 30
  # With more mail servers, these two may have no seat in common.
  SeatDown: "{{ drill_alert_thresholds.imap_down_seconds + 40 if drill_mailservers | length <= 3 else none }}"
__drill_may_page: {ServiceDown: 0, SeatDown: 0}
