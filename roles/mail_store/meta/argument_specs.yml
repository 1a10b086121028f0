argument_specs:
  main:
    short_description: The file system that holds the mailboxes
    description:
      - >-
        Gives every mail server the same directory for mailboxes, protects its mount point, and installs the probe that
        keepalived and the health checks use.
    author: ha-mail
    options:
      mail_store_members:
        type: list
        elements: dict
        required: true
        description: >-
          All mail servers, in the same order everywhere. The first three hold the bricks of engine C(glusterfs).
        options:
          name:
            type: str
            required: true
            description: Inventory name.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address on the closed network between the nodes.
          fqdn:
            type: str
            required: true
            description: Internal host name. GlusterFS does not use it, so that the store needs no name service.
      mail_store_address:
        type: str
        required: true
        description: This node's address among mail_store_members. glusterd and the brick listen on it and nowhere else.
      mail_store_strategy:
        type: str
        choices: [shared, replicated]
        description:
          - C(shared) is one file system mounted on all mail servers, see C(mail_store_engine).
          - >-
            With C(replicated) each mailbox is stored on the disks of two mail servers, and role C(replicator) copies
            each change from the primary to the replica.
      mail_store_engine:
        type: str
        choices: [glusterfs, mounted]
        description:
          - C(glusterfs) is deployed on the mail servers themselves, with three bricks.
          - C(mounted) is a file system that the site mounts (NFS, CephFS and the like); it is checked, never managed.
      mail_store_path:
        type: path
        description: Directory of the mailboxes; it must be a mount point of its own.
      mail_store_next_path:
        type: str
        description:
          - >-
            Directory on the disks of the mail servers to which C(mail.ha.migrate_store) moves the mailboxes of strategy
            C(shared). Give it to begin, and take it out at the end, when it becomes C(mail_store_path) of strategy
            C(replicated).
      mail_store_user:
        type: str
        description: Owner of all mailboxes.
      mail_store_uid:
        type: int
        description: >-
          User id of the owner. It must be the same on every node, because the file system stores ids, not names.
          It must also be free; Debian packages take ids from 100 upwards and from 999 downwards.
      mail_store_group:
        type: str
        description: Group of all mailboxes.
      mail_store_gid:
        type: int
        description: Group id of this group, the same on every node.
      mail_store_packages:
        type: list
        elements: str
        description: Debian packages of engine C(glusterfs). Engine C(mounted) installs nothing.
      mail_store_probe_deadline:
        type: float
        required: true
        description:
          - Seconds in which a write, fsync, read and unlink must be done, or the node counts as being without its store.
          - 4 s is more than the 3.5 s for which GlusterFS stalls all survivors when a node dies, so that these keep their seats.
            It is short enough for seats to move within 5 s. keepalived must wait longer than this for the answer.
      mail_store_health_timeout:
        type: int
        description: Seconds to wait for a healthy store. This includes healing after a node's return; 120 s is enough for a small backlog.
      mail_store_health_port:
        type: int
        default: 10101
        description: Port on 127.0.0.1 where C(PING) is answered by C(PONG) when the store has just taken a write, or by the reason.
      mail_store_min_free_percent:
        type: int
        default: 10
        description: >-
          The health check reports a problem when less than this percentage of the store's space or inodes is free.
          0 turns the warning off.
      mail_store_reserve_mb:
        type: int
        default: 128
        description: >-
          MiB set aside on each mail disk of strategy C(replicated), at most 2 % of it, so that users can log in and
          delete when it is full. New mail is held back when less than as much again is free.
      mail_store_mounted_types:
        type: list
        elements: str
        description: File system types, as in /proc/self/mountinfo, that engine C(mounted) accepts as shared.
      mail_store_mounted_source:
        type: str
        description:
          - >-
            What is mounted on mail_store_path with engine C(mounted), as "findmnt --nofsroot --output SOURCE" shows it
            on a mail server, and the same on all of them; nfs.example.org:/export/mail for instance. Anything else
            there is refused.
          - Without it only the file system type is checked, and a wrong share of the same server is not noticed.
      mail_store_allow_local:
        type: bool
        description: >-
          Engine C(mounted) accepts any type of file system. Right for a single mail server, wrong for every cluster.
      mail_store_gluster_volume:
        type: str
        description: Name of the GlusterFS volume.
      mail_store_gluster_brick_path:
        type: path
        description: Directory of this node's brick. Use a separate file system (XFS or ext4) to limit its space.
      mail_store_gluster_ping_timeout:
        type: int
        required: true
        description:
          - Seconds without an answer after which a node counts as dead; also the TCP user timeout of both sides.
          - With 3 s, writes stall for 3.5 s when a node is lost; with GlusterFS's own default of 42 s, for more than a minute.
      mail_store_gluster_brick_ports:
        type: str
        description: >-
          First and last TCP port that bricks may take. The host firewall opens this range between the mail servers.
      mail_store_gluster_options:
        type: dict
        description: Additional volume options, or other values for those that the role sets.
      mail_store_remedy_after:
        type: int
        default: 60
        description:
          - Seconds without one successful write after which the client of engine C(glusterfs) is restarted.
          - Longer than any stall that ends automatically, so that only a client that hangs permanently is restarted.
      mail_store_remedy_pause:
        type: int
        default: 300
        description: >-
          Minimum seconds between restarts of the GlusterFS client, because a restart does not help while the other
          bricks are down.
      mail_store_renew_copy:
        type: bool
        default: false
        description:
          - Rebuilds this node's GlusterFS brick if its directory is empty, and waits until it is in sync.
          - For one run on a node that was rebuilt, never in an inventory. An empty directory may also be a disk that is not mounted.
      mail_store_renew_anyway:
        type: bool
        default: false
        description:
          - Rebuilds the brick even if the other two differ. Files that only one of them has are then copied to both.
          - >-
            Otherwise the run stops, because the lost brick may have had the only copy of a file. Its disk may still be
            readable.
      mail_store_compare_read:
        type: str
        choices: [names, ends, all]
        default: ends
        description:
          - >-
            What must match before a brick counts as in sync. C(names) compares names and sizes, C(ends) also the first
            and last 4096 bytes of each file, C(all) reads everything.
      mail_store_compare_patience:
        type: int
        default: 300
        description: >-
          Seconds without progress after which a comparison of bricks fails. The run waits as long as a brick is being
          filled.
