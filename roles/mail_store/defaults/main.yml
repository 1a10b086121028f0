mail_store_strategy: shared
mail_store_engine: glusterfs
mail_store_path: /srv/mail
mail_store_next_path: ''
mail_store_user: vmail
mail_store_uid: 5000
mail_store_group: vmail
mail_store_gid: 5000
mail_store_packages:
  - glusterfs-server
  - glusterfs-client
mail_store_health_timeout: 120
mail_store_health_port: 10101
mail_store_min_free_percent: 10
mail_store_reserve_mb: 128

mail_store_mounted_types: [nfs, nfs4, cifs, ceph, fuse.ceph, fuse.ceph-fuse, fuse.glusterfs, ocfs2, gfs2, gpfs, lustre, beegfs]
mail_store_mounted_source: ""
mail_store_allow_local: false

mail_store_gluster_volume: mail
mail_store_gluster_brick_path: /var/lib/ha-mail/brick
mail_store_gluster_brick_ports: 49152-49251
mail_store_gluster_options: {}
mail_store_remedy_after: 60
mail_store_remedy_pause: 300
mail_store_renew_copy: false
mail_store_renew_anyway: false
mail_store_compare_read: ends
mail_store_compare_patience: 300
