# What the mailboxes lie on: an engine of strategy `shared`, or this node's own disk.
__mail_store_kind: "{{ 'local' if mail_store_strategy == 'replicated' else mail_store_engine }}"
# Where the mailboxes of this site were to move when this node was set up last.
__mail_store_next: "{{ __mail_store_before.stdout | default('') | regex_search('(?m)^next=(.*)$', '\\1') | default([''], true) | first | trim(\"'\") }}"
# All kinds need the probe, and Dovecot's unit must depend on the store.
__mail_store_common_directories:
  - {path: /etc/ha-mail}
  - {path: /usr/local/lib/ha-mail}
  - {path: /etc/systemd/system/dovecot.service.d}
__mail_store_common_files:
  - {src: mail-store.conf.j2, dest: /etc/ha-mail/mail-store.conf}
  - {src: mail-store-health.service.j2, dest: /etc/systemd/system/mail-store-health.service}
  - {src: mail-store-health.socket.j2, dest: /etc/systemd/system/mail-store-health.socket}
  - {src: dovecot-drop-in.conf.j2, dest: /etc/systemd/system/dovecot.service.d/mail-store.conf}

__mail_store_directories:
  mounted: "{{ __mail_store_common_directories }}"
  local: "{{ __mail_store_common_directories }}"
  # The brick's root is the volume's root, so it belongs to the owner of the mailboxes.
  glusterfs: >-
    {{ __mail_store_common_directories
       + [{'path': '/etc/systemd/system/glusterd.service.d'},
          {'path': '/etc/ha-mail/health.d'},
          {'path': mail_store_gluster_brick_path, 'owner': mail_store_uid, 'group': mail_store_gid, 'mode': '0750'}] }}
__mail_store_files:
  mounted: "{{ __mail_store_common_files }}"
  local: >-
    {{ __mail_store_common_files
       + [{'src': 'mail-store-reserve.service.j2', 'dest': '/etc/systemd/system/mail-store-reserve.service'}] }}
  glusterfs: >-
    {{ __mail_store_common_files
       + [{'src': 'mail-store.service.j2', 'dest': '/etc/systemd/system/mail-store.service'},
          {'src': 'mail-store-remedy.service.j2', 'dest': '/etc/systemd/system/mail-store-remedy.service'},
          {'src': 'mail-store-disk.service.j2', 'dest': '/etc/systemd/system/mail-store-disk.service'},
          {'src': 'mail-store-sample.service.j2', 'dest': '/etc/systemd/system/mail-store-sample.service'},
          {'src': 'mail-store-sample.timer.j2', 'dest': '/etc/systemd/system/mail-store-sample.timer'}] }}
__mail_store_programs:
  mounted: [mail-store-probe]
  local: [mail-store-probe, mail-store-reserve]
  glusterfs: [mail-store-probe, mail-store-disk, mail-store-unfinished, mail-store-locks, mail-store-sample]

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
