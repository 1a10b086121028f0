---
argument_specs:
  main:
    short_description: Dovecot on a mail server
    description:
      - IMAP, POP3, LMTP, ManageSieve, Sieve, quota and SASL for Postfix. A user is served by the node that holds the user's seat.
        Every other node passes the session on to the seat's address over verified TLS.
    options:
      dovecot_packages:
        type: list
        elements: str
        default:
          - dovecot-core
          - dovecot-imapd
          - dovecot-pop3d
          - dovecot-lmtpd
          - dovecot-managesieved
          - dovecot-sieve
          - dovecot-pgsql
          - procps
          - python3-psycopg2
        description: Debian packages of the role.
      dovecot_service_name:
        type: str
        required: true
        description: Name that clients connect to. Dovecot uses it in its greeting and in message ids.
      dovecot_mail_path:
        type: path
        required: true
        description: >-
          Root of the mail store, owned by vmail. The mailbox of an address's first owner is <this>/<domain>/<local
          part>. Later owners have one with a number; the directory knows which.
      dovecot_next_mail_path:
        type: str
        description: Root of the store to which mailboxes move (mail.ha.migrate_store). The directory knows which have.
      dovecot_ports:
        type: dict
        required: true
        description:
          - >-
            Ports by name. Used are imaps, pop3s, sieve, lmtp, quota_status (on the seats' addresses, from other mail
            servers), proxied_imaps, proxied_pop3s, proxied_sieve (with a PROXY header, from the load balancers),
            doveadm (from backup hosts) and health_dovecot.
      dovecot_metrics_port:
        type: int
        default: 0
        description: HTTP port of the Prometheus metrics on 127.0.0.1; 0 for none.
      dovecot_services:
        type: list
        elements: dict
        description: >-
          What the node serves to clients through the load balancers. A protocol that no service uses is not served at
          the seats either.
        options:
          name: {type: str, required: true, description: "The port is proxied_ and this name in dovecot_ports."}
          protocol: {type: str, required: true, choices: [imap, pop3, sieve], description: The protocol.}
          tls: {type: str, required: true, choices: [implicit, starttls], description: Implicit TLS or STARTTLS.}
      dovecot_seats:
        type: list
        elements: dict
        required: true
        description: All seats of the site. This node listens on all of them, also on those that it does not hold at the moment.
        options:
          name: {type: str, required: true, description: Name of the seat.}
          address: {type: str, required: true, description: IPv4 or IPv6 address of the seat.}
          vrid: {type: int, description: VRRP id of the seat; not used here.}
          holders: {type: list, elements: str, description: Nodes that may serve the seat; not used here.}
      dovecot_peers:
        type: list
        elements: dict
        required: true
        description: The site's mail servers, this one included. Dovecot trusts the client address that they forward.
        options:
          name: {type: str, required: true, description: Inventory name.}
          address: {type: str, required: true, description: IPv4 or IPv6 address from which it connects to a seat.}
          fqdn: {type: str, required: true, description: Full internal name; its Postfix signs the Received header with it.}
      dovecot_far_peers:
        type: list
        elements: dict
        default: []
        description: The mail servers of the other site, which pass sessions on while that site is passive.
        options:
          name: {type: str, required: true, description: Name of the node.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      dovecot_far_seats:
        type: list
        elements: dict
        default: []
        description: The seats at the other site. The directory names them while this site is passive.
        options:
          name: {type: str, required: true, description: Name of the seat.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      dovecot_loadbalancers:
        type: list
        elements: str
        required: true
        description: Addresses of the load balancers. Only they may send a PROXY header.
      dovecot_directory_sockets:
        type: list
        elements: path
        default: []
        description: Directories of PostgreSQL's UNIX sockets, tried first. Empty where this node has no database.
      dovecot_directory_hosts:
        type: list
        elements: str
        default: []
        description: Names of the databases reached over verified TLS when the sockets do not answer.
      dovecot_directory_port:
        type: int
        required: true
        description: TCP port of the databases, and the number in the name of their UNIX socket.
      dovecot_directory_user:
        type: str
        default: mail_reader
        description: The database login for lookups.
      dovecot_directory_password:
        type: str
        required: true
        description: Password of the database role mail_reader; used over TCP only. The UNIX socket identifies the user of the operating system.
      dovecot_address:
        type: str
        description: >-
          This node's own address, where the other mail servers tell it of wrong passwords. By default that of its entry
          in dovecot_peers.
      dovecot_guard_secret:
        type: str
        description: >-
          Secret with which mail servers tell each other of wrong passwords. By default it is derived from
          dovecot_directory_password, which is the same on all of them.
      dovecot_backup_password:
        type: str
        default: ''
        description: >-
          doveadm password, with which backup hosts pull mailboxes and mail servers reach a mailbox's primary. If empty,
          the listener is disabled.
      dovecot_replicator_port:
        type: int
        default: 0
        description: Port on 127.0.0.1 where Dovecot tells role replicator of each change. 0 where the mail store is a shared one.
      dovecot_tls_dir:
        type: path
        default: /etc/ha-mail/tls
        description: Directory with ca.crt, node.crt, node.key, service.crt and service.key.
      dovecot_postmaster:
        type: str
        default: postmaster@%{user | domain}
        description: From address of bounces that Sieve and quota write; Dovecot variables are allowed.
      dovecot_special_folders:
        type: list
        elements: dict
        default:
          - {name: Drafts, use: Drafts}
          - {name: Sent, use: Sent}
          - {name: Junk, use: Junk}
          - {name: Trash, use: Trash}
          - {name: Archive, use: Archive}
        description: Folders that every account has and is subscribed to, with their special use (RFC 6154).
        options:
          name: {type: str, required: true, description: Name of the folder.}
          use:
            type: str
            required: true
            choices: [Drafts, Sent, Junk, Trash, Archive]
            description: Special use, without the backslash.
      dovecot_quota_warnings:
        type: list
        elements: int
        default: [80, 95]
        description: Percentages of the quota, from 10 to 100, at which a user gets a warning. An empty list sends none.
      dovecot_deleted_days:
        type: int
        default: 14
        description: Days for which deleted mail stays in dovecot_deleted_folder, outside the quota. 0 keeps nothing.
      dovecot_deleted_folder:
        type: str
        default: Recently deleted
        description: Name of the folder for deleted mail.
      dovecot_deleted_limit_mb:
        type: int
        default: 0
        description: >-
          Size limit of that folder in MiB; above it the oldest entries are removed. With 0 the limit is the account's
          quota, so a mailbox that was emptied by mistake can be recovered completely.
      dovecot_deleted_fallback_limit_mb:
        type: int
        default: 5120
        description: The limit in MiB for accounts without a quota, where dovecot_deleted_limit_mb is 0.
      dovecot_quota_grace:
        type: str
        default: "0"
        description:
          - How far the last message may exceed a quota, e.g. "1M". 0 allows no excess. Dovecot's own default of 10M would
            make small quotas meaningless.
      dovecot_auth_failure_delay:
        type: int
        default: 2
        description: Seconds until the answer to a wrong password. 2 slows down guessing and is short enough for users.
      dovecot_auth_cache_size:
        type: str
        default: 16M
        description: Memory for the cache of directory lookups. 16M is enough for some ten thousand accounts. "0" turns it off.
      dovecot_auth_cache_ttl:
        type: int
        default: 1
        description:
          - Seconds for which a lookup is answered from the cache, and so the time until a new password, a disabled account or a moved seat is
            noticed everywhere. Expired entries are still used while no database answers. Unknown names are never cached, so that
            a new account works at once.
      dovecot_auth_workers:
        type: int
        default: 4
        description:
          - Maximum number of processes that look up accounts and verify passwords; use twice the number of cores. Each holds as many database connections as
            there are other databases, at least two.
      dovecot_proxy_timeout:
        type: int
        default: 8
        description:
          - >-
            Seconds from a login until the seat must have answered it. A seat moves in under a second, and refused
            connections are retried every second within this time. Short enough that a frozen node does not hold the
            client for long. Long enough for a clustered store that stalls for 3.5 s when a node dies, and for many
            users who log in again at once.
      dovecot_health_memory:
        type: float
        required: true
        description: >-
          Seconds for which Dovecot's health is answered from the last good check. Load balancers and keepalived ask
          several times in that time, and each new check costs Dovecot a process. A failure is noticed later by up to
          this time.
      dovecot_login_processes:
        type: int
        default: 2
        description: Login processes per protocol, which also carry the proxied sessions; use the number of cores.
      dovecot_login_client_limit:
        type: int
        default: 2000
        description: Sessions per login process, proxied ones included.
      dovecot_imap_process_limit:
        type: int
        default: 1000
        description: Maximum number of IMAP sessions for the seats that this node holds. Each is a process of about 5 MB.
      dovecot_pop3_process_limit:
        type: int
        default: 200
        description: Maximum number of POP3 sessions on this node.
      dovecot_managesieve_process_limit:
        type: int
        default: 50
        description: Maximum number of ManageSieve sessions on this node.
      dovecot_lmtp_process_limit:
        type: int
        default: 100
        description: Maximum number of deliveries at the same time, counted separately for this node's Postfix and for its seats.
      dovecot_lmtp_process_min_avail:
        type: int
        default: 2
        description: Idle LMTP processes kept ready in each of the two groups.
      dovecot_user_connection_limit:
        type: int
        default: 30
        description: Maximum number of sessions per account and client address. Desktop clients open 5 to 15.
      dovecot_extra_settings:
        type: dict
        default: {}
        description: The site's own settings of dovecot.conf; see docs/extra-settings.md.
      dovecot_memory_limit:
        type: str
        default: 512M
        description: Maximum address space of one process, so that a bug or a hostile mailbox cannot use up the node's memory.
      dovecot_open_files:
        type: int
        default: 16384
        description: Maximum number of open files per process. At least twice dovecot_login_client_limit, because a proxied session has two sockets.
      dovecot_keepalive_idle:
        type: int
        default: 10
        description:
          - >-
            Seconds without data before TCP checks whether the other end is still there (then every 2 s, three times),
            for every connection of the node. It disconnects clients in IDLE whose seat died or moved, so that they
            reconnect. The default of Linux is two hours.
      dovecot_ldap:
        type: bool
        default: false
        description: Whether LDAP checks the passwords of its accounts. Role ldap has to run first.
      dovecot_password_page:
        type: bool
        default: false
        description: Whether role password_page may have passwords checked.
      dovecot_internet:
        type: bool
        default: false
        description: >-
          Whether to file spam, train rspamd, check the mail that Sieve scripts send, and offer only ciphers with ECDHE
          and AEAD.
      dovecot_junk_to_inbox:
        type: list
        elements: str
        default: []
        description: >-
          Accounts whose spam is stored in INBOX, such as those that use only POP3. An asterisk matches any text. Write
          international domains in their xn-- form.
      dovecot_junk_neutral_folders:
        type: list
        elements: str
        default: [Trash, Deleted Items, Deleted Messages, Spam, Junk E-mail, Junk Email]
        description: >-
          Folders that mail clients create for deleted mail or spam. A move from Junk to one of them does not mark a
          message as good. The site's own Trash folder always counts as one.
      dovecot_sieve_daily_addresses:
        type: int
        default: 500
        description: >-
          Number of different addresses to which an account's Sieve script may redirect in 24 hours. As many again may
          get vacation replies, rejections and notifications. 0 means no limit.
