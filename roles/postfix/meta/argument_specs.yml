argument_specs:
  main:
    short_description: Postfix on a mail server, behind HAProxy's PROXY v2
    description:
      - >-
        Takes mail from the Internet and from users through the load balancers, delivers it to the node's Dovecot by
        LMTP and sends outbound mail. All lookups read the directory. If a lookup gets no answer, the client gets a 4xx,
        never a 5xx.
    options:
      postfix_hostname:
        type: str
        required: true
        description: Full name of this node, which Postfix uses in EHLO replies, Received headers and logs.
      postfix_service_name:
        type: str
        required: true
        description: Public name of the service, used in the greeting banner and contained in the service certificate.
      postfix_loadbalancers:
        type: list
        elements: str
        required: true
        description: Addresses (IPv4 or IPv6) of the load balancers; they may ask the health port.
      postfix_import_relay:
        type: str
        default: ""
        description: The old server as [HOST]:PORT, for the mail of accounts that are being imported.
      postfix_probe_domain:
        type: str
        default: ""
        description: Mail domain of the probe accounts. While the directory has no other one, mail is deferred.
      postfix_journal:
        type: bool
        description: Whether nothing is accepted without a copy on another mail server, which role queue_journal makes.
      postfix_internet:
        type: bool
        description: Whether Postfix uses the roles rspamd, postsrsd, unbound and mta_sts, and offers only modern ciphers.
      postfix_srs:
        type: bool
        description: >-
          Whether the senders of forwards are rewritten, with Internet mail. Bounces to addresses that were rewritten
          earlier return in any case.
      postfix_srs_max_length:
        type: int
        description: >-
          Longest local part of a rewritten sender, at least 64. RFC 5321 makes every receiver accept 64. A sender
          that would exceed it is not rewritten, so its forwards fail SPF. With 512, long senders are rewritten too.
          That is the default with relays, which are chosen by the sender and may refuse a foreign one.
      postfix_submission_recipient_limit:
        type: int
        description: Most recipients of a submitted message. With 0, only Postfix's own limit of 1000 applies.
      postfix_seats:
        type: list
        elements: dict
        required: true
        description: >-
          All seats, each with `name` and `address` (additional keys are ignored). One restriction class per seat asks
          the quota service at the seat's own address, IPv4 or IPv6.
      postfix_ports:
        type: dict
        required: true
        description: Ports of the service catalogue. Additional keys are allowed.
      postfix_services:
        type: list
        elements: dict
        description: Services that clients reach on this node through the load balancers.
        options:
          name: {type: str, required: true, description: "The port is proxied_ and this name in postfix_ports; the log has it too."}
          protocol: {type: str, required: true, choices: [smtp, submission], description: "Mail from other servers, or from users who log in."}
          tls: {type: str, required: true, choices: [implicit, starttls], description: Implicit TLS or STARTTLS.}
      postfix_packages:
        type: list
        elements: str
        description: Debian packages. lmdb holds the caches (Berkeley DB is leaving Debian), pgsql the directory lookups.
      postfix_health_clients:
        type: list
        elements: str
        description: Additional addresses (IPv4 or IPv6, no networks) that may ask the health port, such as monitors.
      postfix_directory_sockets:
        type: list
        elements: str
        description: Directories of PostgreSQL UNIX sockets on this node, asked before any host; peer authentication, no password.
      postfix_directory_hosts:
        type: list
        elements: str
        description: Names of the other database nodes, asked over TLS (verify-full) when no socket answers.
      postfix_directory_port:
        type: int
        description: TCP port of PostgreSQL on these hosts.
      postfix_directory_user:
        type: str
        default: mail_reader
        description: The database login for lookups.
      postfix_directory_further_logins:
        type: dict
        no_log: true
        default: {}
        description: Passwords by login, for processes that have not read a new login yet.
      postfix_directory_password:
        type: str
        required: true
        no_log: true
        description: Password of the database role mail_reader, for the hosts.
      postfix_directory_timeout:
        type: int
        description: Seconds to wait for a connection to one database, and for the answer of a server that is alive. Short, because
          an SMTP client waits meanwhile and the next database has the same data. 2 is the least that libpq takes.
      postfix_lookup_processes:
        type: int
        description: Processes (proxymap) that talk to the directory, each with up to 4 connections to one database. With 4 processes
          a node needs 16 connections, so PostgreSQL's max_connections is enough even if all nodes use the same database.
      postfix_sasl_socket:
        type: path
        description: Dovecot's authentication socket for Postfix.
      postfix_lmtp_socket:
        type: path
        description: Dovecot's LMTP socket. It gets the mail that Postfix cannot send straight to a seat.
      postfix_quota_timeout:
        type: int
        description: Seconds to wait for the quota answer of a seat, for each of two tries. If a seat does not answer, the
          recipient is accepted, because the delivery checks the quota again. So a seat that is moving causes a delay, never a refusal.
      postfix_helo_name:
        type: str
        description: >-
          Name that this node gives in EHLO to remote servers. If the nodes have no public names, set it to a name that
          resolves to the address from which remote servers see their mail.
      postfix_origin:
        type: str
        description: Domain of mail that the node itself creates (cron, bounces). If the node names are not public, use a public domain.
      postfix_root_recipient:
        type: str
        description: Address that gets mail for root and postmaster of the node; empty leaves it in /var/mail on the node.
      postfix_postmaster:
        type: str
        description: >-
          Address that gets mail for postmaster and abuse of every domain that has no such account or alias (RFC 2142). Empty: such mail is refused
          as unknown.
      postfix_message_size_limit:
        type: int
        description: Largest message in bytes, headers and encoding included; announced by SIZE. 50 MiB is enough for an attachment of 36 MB.
      postfix_greet_wait:
        type: int
        description: Seconds that postscreen lets an unknown client wait for the banner. It catches clients that send
          too early. Each node remembers its own clients, so known clients wait again after a failover; therefore this is less than the usual 6.
      postfix_dnsbl_sites:
        type: list
        elements: str
        description: >-
          DNS block lists as `DOMAIN[=FILTER][*WEIGHT]`, in postscreen's notation. Without a filter, error codes such as
          127.255.255.254 are ignored. Empty by default, because a list should only be used with its operator's consent,
          and works only with your own resolver.
      postfix_dnsbl_threshold:
        type: int
        description: A client is refused if the sum of weights reaches this value.
      postfix_peername_lookup:
        type: bool
        description: Look up the client's name (PTR and back). Off, because a dead resolver would delay every banner, and
          nothing in this configuration uses the name.
      postfix_client_connection_limit:
        type: int
        description: Sessions that one client address (the real one, from the PROXY header) may have open per service and node.
          Half of the processes, so that one client cannot use all of a node.
      postfix_webmail:
        type: bool
        default: false
        description: Whether role webmail may submit mail, with a login, at a port of the loopback interface.
      postfix_hide_submitter:
        type: bool
        description: Leave the user's own address, TLS and login details out of the Received header of submitted mail. The log has them.
      postfix_extra_settings:
        type: dict
        default: {}
        description: The site's own parameters of main.cf; see docs/extra-settings.md.
      postfix_senders:
        type: list
        elements: dict
        description: >-
          Envelope senders whose inbound mail is rejected, or accepted as an exception to a less specific entry.
        options: &senders
          sender: {type: str, required: true, description: "An address, a domain, or .domain for a domain with all below it."}
          action: {type: str, required: true, choices: [refuse, accept], description: "Whether its mail is rejected or
            accepted."}
          reason: {type: str, description: What the sender is told.}
      postfix_domain_senders:
        type: list
        elements: dict
        description: The same for recipients of one domain; asked before postfix_senders.
        options:
          name: {type: str, required: true, description: The domain.}
          senders: {type: list, elements: dict, options: *senders, description: Its list.}
      postfix_inet_protocols:
        type: str
        choices: [all, ipv4, ipv6]
        description: Protocols to listen on and to send with. A change restarts Postfix, because a reload does not apply it.
      postfix_relays:
        type: list
        elements: dict
        description: Relays for outbound mail, in the form of `mail_relays`.
      postfix_devices:
        type: list
        elements: dict
        description: Clients that may relay without a login, each with `addresses` and `senders`. Needs Internet mail.
      postfix_has_public_ipv6:
        type: bool
        description: Whether the site's SPF and PTR records cover an IPv6 address of this node.
      postfix_source_address6:
        type: str
        description: The node's own IPv6 address from which mail leaves. If empty, the kernel chooses.
      postfix_outbound_protocols:
        type: str
        choices: [all, ipv4, ipv6]
        description: >-
          Restricts the protocols of direct outbound mail only. By default IPv6 is used only if it has DNS records.
          `postfix_inet_protocols: ipv4` also rejects the IPv6 clients of a load balancer.
      postfix_address_preference:
        type: str
        choices: [any, ipv4, ipv6]
        description: Which protocol outbound mail tries first. With `any` a broken IPv6 path delays only half of the deliveries, and stops none.
      postfix_outbound_tls:
        type: str
        choices: [may, dane, encrypt]
        description: >-
          TLS towards remote servers. `may` is encryption where offered; `dane` needs a validating resolver on the node.
      postfix_retry_first:
        type: int
        description: Seconds until the first retry of a deferred message, and between queue scans. A seat moves in under 5 s, so
          a delivery that failed because of the move arrives within 10 s. Later retries come when the age has doubled. At least 3, because retries
          are told from first deliveries by this time.
      postfix_retry_longest:
        type: int
        description: Longest time between retries in seconds. With 30 minutes, mail does not wait longer than that after a long outage.
      postfix_queue_lifetime:
        type: str
        description: How long to try before the sender gets a bounce (Postfix notation). 4 days are longer than a long weekend.
      postfix_bounce_lifetime:
        type: str
        description: How long to try to deliver a bounce itself (Postfix notation). Short, because most bounces answer mail with a forged sender.
      postfix_delay_warning:
        type: str
        description: >-
          Delay until senders are warned that their mail is still queued (Postfix notation). 4 hours avoid warnings for
          short remote outages.
      postfix_smtpd_processes:
        type: int
        description: Sessions from the Internet that the node serves at the same time, after postscreen. Each needs about 13 MB.
      postfix_submission_processes:
        type: int
        description: Sessions from users at once, for each of submission and submissions.
      postfix_lmtp_processes:
        type: int
        description:
          - >-
            Deliveries to Dovecot at once; its LMTP service must allow as many clients. More add no throughput: each
            takes longer, until deliveries time out and are sent again, and a moving seat interrupts more of them.
      postfix_smtp_processes:
        type: int
        description: Deliveries to remote servers at once.
