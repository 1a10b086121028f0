# What the mailboxes lie on: an engine of strategy `shared`, or this node's own disk.
__mail_store_kind: "{{ 'local' if mail_store_strategy == 'replicated' else mail_store_engine }}"
# Where the mailboxes of this site were to move when this node was set up last.
__mail_store_next: "{{ __mail_store_before.stdout | default('') | regex_search('(?m)^next=(.*)$', '\\1') | default([''], true) | first | trim(\"'\") }}"
__mail_store_packages: "{{ mail_store_packages if __mail_store_kind == 'glusterfs' else [] }}"
# The directories on this node's own disks that hold mailboxes, or will after a migration.
__mail_store_local_paths: >-
  {{ [mail_store_path if __mail_store_kind == 'local' else '', mail_store_next_path] | select | unique | list }}
# Prints the mount point of a mail disk that is in /etc/fstab but not mounted, and exits with 3. The disk may belong on
# a parent directory, which findmnt --fstab --target does not find.
__mail_store_mount_check: |
  for store in {{ __mail_store_local_paths | map('quote') | join(' ') }}; do
      path=$(realpath --canonicalize-missing -- "$store") || exit
      until [ "$path" = / ] || mountpoint --quiet "$path"; do
          findmnt --fstab --noheadings --output TARGET --mountpoint "$path" && exit 3
          path=$(dirname "$path")
      done
  done

# File system types that the probe accepts at the mount point; empty means any type.
__mail_store_types: >-
  {{ {'glusterfs': ['fuse.glusterfs'], 'mounted': [] if mail_store_allow_local else mail_store_mounted_types, 'local': []}[__mail_store_kind] }}

__mail_store_addresses: "{{ mail_store_members | map(attribute='address') | list }}"
# Three copies whatever the number of mailservers; the others are clients that take part in the management.
__mail_store_gluster_brick_members: "{{ __mail_store_addresses[:3] }}"
__mail_store_has_copy: "{{ __mail_store_kind == 'glusterfs' and mail_store_address in __mail_store_gluster_brick_members }}"
# The nodes whose copies are compared, by their names in the inventory.
__mail_store_compared_nodes: "{{ (mail_store_members | map(attribute='name') | list)[:3] }}"
# What to do when they stay different.
__mail_store_compared_advice: >-
  GlusterFS has brought nothing more for {{ mail_store_compare_patience }} s. Look at "gluster volume heal {{ mail_store_gluster_volume }} info summary" and at
  /var/log/glusterfs/glustershd.log on these nodes, and run this again: it goes on from there.
# The volume as mail.ha.mail_store_info asks for it.
__mail_store_volume:
  name: "{{ mail_store_gluster_volume }}"
  address: "{{ mail_store_address }}"
  members: "{{ __mail_store_addresses }}"
  brick_members: "{{ __mail_store_gluster_brick_members }}"
  brick_path: "{{ mail_store_gluster_brick_path }}"
# This node's glusterd first: it answers even when the network does not.
__mail_store_gluster_servers: "{{ [mail_store_address] + __mail_store_addresses | reject('equalto', mail_store_address) | list }}"
__mail_store_gluster_options: >-
  {{ __mail_store_gluster_base_options | combine(mail_store_gluster_options) }}
__mail_store_gluster_base_options:
  # A dead node is noticed within seconds, by the keepalives also while no request is running.
  network.ping-timeout: "{{ mail_store_gluster_ping_timeout }}"
  server.tcp-user-timeout: "{{ mail_store_gluster_ping_timeout }}"
  client.tcp-user-timeout: "{{ mail_store_gluster_ping_timeout }}"
  server.keepalive-time: 1
  server.keepalive-interval: 1
  server.keepalive-count: 3
  client.keepalive-time: 1
  client.keepalive-interval: 1
  client.keepalive-count: 3
  # Writes need two of three copies, so that a node that lost the others writes nothing.
  cluster.quorum-type: auto
  # After a network partition a file may differ between the copies; without this policy it would stay unreadable (EIO).
  cluster.favorite-child-policy: majority
  # Look every minute, not every ten, for files that were missed while the self-heal daemon restarted.
  cluster.heal-timeout: 60
  # No caches: another node may have written a moment ago, and acknowledged data must be on disk.
  performance.quick-read: "off"
  performance.io-cache: "off"
  performance.read-ahead: "off"
  performance.stat-prefetch: "off"
  performance.open-behind: "off"
  performance.readdir-ahead: "off"
  performance.write-behind: "off"
  performance.flush-behind: "off"
  performance.nl-cache: "off"
  features.cache-invalidation: "off"
  # Only the members may mount the volume.
  auth.allow: "{{ __mail_store_addresses | join(',') }}"
  storage.owner-uid: "{{ mail_store_uid }}"
  storage.owner-gid: "{{ mail_store_gid }}"
