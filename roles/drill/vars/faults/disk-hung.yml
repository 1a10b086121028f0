# The disk of this node's copy of the mail stands still: what is written to it waits, and its process goes on answering.
__drill_where: mailserver
__drill_prepare: |
  {{ lookup('ansible.builtin.file', role_path ~ '/vars/faults/own-disk.sh') }}
  to_own_disk
__drill_break: fsfreeze --freeze "$(cat $here/brick)"
__drill_mend: fsfreeze --unfreeze "$(cat $here/brick)"
# After several runs it stays away for longer, for its disk hangs again and again.
__drill_restore: |
  {{ lookup('ansible.builtin.file', role_path ~ '/vars/faults/own-disk.sh') }}
  timeout 660 sh -c 'while [ -e /run/mail-store-disk-hung ]; do sleep 1; done' # mail-store-disk starts what it took away
  from_own_disk
__drill_alerts: {AddressMoved: 35}
