# The file system of this node's copy of the mail is full.
__drill_where: mailserver
__drill_least: 60
__drill_prepare: |
  {{ lookup('ansible.builtin.file', role_path ~ '/vars/faults/own-disk.sh') }}
  to_own_disk
# As a disk fills up: below the reserve of one hundredth clients are refused, and what they store on the other two nodes is brought here by
# the healer all the same. Half a minute later there is not a byte left. A node's own mail disk has no healer, and fills at once.
__drill_break: |
  brick=$(cat $here/brick)
  free() { df --output=avail -B1 "$brick" | tail -1; }
  size=$(df --output=size -B1 "$brick" | tail -1)
  fallocate --length=$((($(free) - size / 250) / 4096 * 4096)) "$brick/.ha-mail-drill" && { own_copy || sleep 30; }
  # Past the page cache, through which ext4 leaves some tens of kB.
  fill() {
    for block in 1M 4k; do dd if=/dev/zero of="$brick/.ha-mail-drill" bs=$block oflag=append,direct conv=notrunc status=none 2>/dev/null; done
  }
  # A node's own mail disk releases its reserve in stages, and deleted mail; the fault takes all of that too.
  for _ in $(seq 100); do
    fill
    [ -z "$(ls "$brick/.reserve" 2>/dev/null)" ] && [ "$(free)" -lt 65536 ] && break
    sleep 0.2
  done
  [ "$(free)" -lt 65536 ]
__drill_mend: rm -f "$(cat $here/brick)/.ha-mail-drill"
__drill_restore: |
  {{ lookup('ansible.builtin.file', role_path ~ '/vars/faults/own-disk.sh') }}
  timeout 60 sh -c 'while [ -e /run/mail-store-brick-full ]; do sleep 1; done' # mail-store-remedy starts what it stopped
  from_own_disk
__drill_alerts: {CheckFailed check=mail_store: 90}
__drill_may_page: {DiskFull: 600}
