argument_specs:
  main:
    short_description: TCP load balancer in front of the mail servers, on every service VIP
    options:
      haproxy_packages:
        type: list
        elements: str
        default: [haproxy, socat]
        description: Debian packages. The reload script and administrators use socat for the Runtime API.
      haproxy_vips:
        type: list
        elements: dict
        required: true
        description: Service VIPs. HAProxy listens on all of them, also on those that this host does not hold now.
        options:
          name:
            type: str
            required: true
            description: Name of the VIP.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address.
          address6:
            type: str
            description: A second address, IPv6, that moves together with the first.
          vrid:
            type: int
            description: Not used by this role, only by keepalived.
          prefers:
            type: str
            description: Not used by this role, only by keepalived.
      haproxy_backends:
        type: list
        elements: dict
        required: true
        description: The mail servers.
        options:
          name:
            type: str
            required: true
            description: Server name in the statistics, the log and the Runtime API.
          address:
            type: str
            required: true
            description: IPv4 or IPv6 address.
          fqdn:
            type: str
            description: Not used by this role, so that no connection has to wait for a name lookup.
      haproxy_ports:
        type: dict
        required: true
        description: >-
          Ports by name. For each service of haproxy_services the public one (its name) and the one behind the PROXY v2
          header (proxied_ and its name); health_postfix, health_dovecot and node_agent.
      haproxy_services:
        type: list
        elements: dict
        default:
          - {name: smtp, protocol: smtp, check: postfix}
          - {name: submissions, protocol: submission, check: submission}
          - {name: submission, protocol: submission, check: submission}
          - {name: imaps, protocol: imap, check: dovecot}
          - {name: pop3s, protocol: pop3, check: dovecot}
          - {name: sieve, protocol: sieve, check: dovecot}
        description: What is offered to clients.
        options:
          name:
            type: str
            required: true
            description: Key in haproxy_ports, and name of frontend and backend.
          protocol:
            type: str
            choices: [smtp, submission, imap, pop3, sieve]
            description: >-
              Decides which part of haproxy_maxconn the service gets. By default smtp where Postfix's health decides, imap where Dovecot's does, and
              submission where both do.
          check:
            type: str
            required: true
            choices: [postfix, dovecot, submission]
            description: >-
              The daemon whose health port decides, and the service that the node agent is asked for. Submission needs both daemons, because Dovecot
              checks the passwords; the node agent is then asked for postfix.
          balance:
            type: str
            choices: [roundrobin, leastconn]
            description: >-
              HAProxy's algorithm. By default SMTP sessions go to the servers in turn, because they are short and alike. IMAP sessions last for
              hours, so where Dovecot's health decides a new session goes to the server with the fewest sessions.
          idle:
            type: str
            description: Longest time without data from either side. By default haproxy_imap_timeout where Dovecot's health decides, else haproxy_smtp_timeout.
      haproxy_check_interval:
        type: str
        required: true
        description: Time between two health checks of a server.
      haproxy_check_timeout:
        type: str
        required: true
        description: Timeout of a health check. It is long, so that a slow server is not taken for one that hangs.
      haproxy_check_again:
        type: str
        required: true
        description: Time between checks while it is not yet certain that a server is up or down.
      haproxy_check_fall:
        type: int
        required: true
        description: Failed checks in a row until a server counts as down. A single failure may be a lost packet.
      haproxy_check_rise:
        type: int
        default: 2
        description: Successful checks in a row until a server counts as up again.
      haproxy_slow_start:
        type: str
        default: 60s
        description: >-
          Time over which a mail server that was down gets a growing share of new IMAP, POP3 and Sieve sessions. It
          also passes while the server is in maintenance.
      haproxy_agent_interval:
        type: str
        required: true
        description: Interval of the agent check, which reads a server's maintenance state.
      haproxy_connect_timeout:
        type: str
        required: true
        description: >-
          Time to wait for a server to accept a connection, before the next try. It is much longer than a round trip
          inside a site, so that a busy mail server is not given up too early.
      haproxy_retries:
        type: int
        default: 3
        description: How often a failed connection is retried. Each new try goes to another server (redispatch).
      haproxy_smtp_timeout:
        type: str
        default: 11m
        description: >-
          Longest time without data in an SMTP session. RFC 5321 section 4.5.3.2 lets a client wait 10 minutes for the reply to its final dot;
          Postfix itself ends idle sessions after 5.
      haproxy_imap_timeout:
        type: str
        default: 35m
        description: >-
          Longest time without data in an IMAP, POP3 or ManageSieve session. RFC 9051 forbids servers to log out before 30 minutes, and
          clients in IDLE (RFC 2177) send something every 29 minutes.
      haproxy_server_keepalive:
        type: dict
        default: {idle: 10s, interval: 2s, count: 3}
        description: >-
          TCP keep-alive towards servers. It ends sessions to a server that lost its power: after idle plus interval
          times count (16 s) the client is disconnected and reconnects. on-marked-down shutdown-sessions is not used,
          because it leaves some sessions hanging and also ends sessions of a server that only failed a check.
        options: &keepalive
          idle:
            type: str
            required: true
            description: Time without data before the first probe.
          interval:
            type: str
            required: true
            description: Time between probes.
          count:
            type: int
            required: true
            description: Unanswered probes until the connection is closed.
      haproxy_client_keepalive:
        type: dict
        default: {idle: 5m, interval: 30s, count: 4}
        description: TCP keep-alive towards clients. Probes are rare, because each one wakes up a mobile phone.
        options: *keepalive
      haproxy_server_unacked:
        type: str
        default: 10s
        description: Time until a connection is closed when the server does not acknowledge sent data (TCP_USER_TIMEOUT).
      haproxy_client_unacked:
        type: str
        default: 2m
        description: >-
          Time until a connection is closed when the client does not acknowledge data. Longer than for servers, because
          phones may lose their network for a while.
      haproxy_old_worker_limit:
        type: str
        default: 12h
        description: After a reload the old worker keeps its sessions until they end, but not longer than this time.
      haproxy_maxconn:
        type: int
        default: 8000
        description: >-
          Sessions of all services together, 100 or more. Needs twice as many file descriptors and about 35 kB of memory
          each. Each service has its share, so that a full one does not block the others: with the services that every
          site has, two thirds are for imaps and an eighth for smtp. Above its share, connections wait in the kernel's
          queue. Connection tracking on load balancers and mail servers is sized from this too.
      haproxy_source_connections:
        type: int
        default: 500
        description: >-
          Sessions that one client address (with IPv6, one /64 network) may have open at a service; additional ones are
          reset. 0 means no limit. 500 are enough for an office of a hundred people behind one address, whose clients
          have four IMAP sessions each and all reconnect at once after an outage. No address gets more than half of a
          service.
      haproxy_source_rate:
        type: int
        default: 0
        description: >-
          New connections that one client address may make in 10 s, per service. 0, the default, means no limit, because a whole
          office may share one address.
      haproxy_status_port:
        type: int
        default: 8404
        description: >-
          HTTP port of /alive (this process answers), /ready (some service has a server), /metrics (Prometheus) and /stats, on
          127.0.0.1 and haproxy_status_address.
      haproxy_status_address:
        type: str
        default: ''
        description: Additional address for haproxy_status_port, for monitoring. Empty means none.
      haproxy_webmail_port:
        type: int
        default: 0
        description: Port on the VIPs for role webmail; 0 for none.
      haproxy_password_page_port:
        type: int
        default: 0
        description: Port on the VIPs for the page of role password_page; 0 for none.
      haproxy_keep_package:
        type: bool
        default: false
        description: Whether the package stays when the role is removed, because another service runs the program.
      haproxy_check_milters:
        type: bool
        default: false
        description: Whether the check of Postfix goes on to MAIL FROM, where a dead milter or a full queue disk shows.
      haproxy_web:
        type: bool
        default: false
        description: Whether the web instance runs, at the ports http and https of haproxy_ports.
      haproxy_web_maxconn:
        type: int
        default: 500
        description: >-
          Connections at each of the two web ports, independent of haproxy_maxconn. One client address (with IPv6, one
          /64 network) gets a tenth.
      haproxy_web_status_port:
        type: int
        default: 8406
        description: HTTP port of the web instance's /alive and /metrics, on 127.0.0.1.
      haproxy_acme_thumbprint:
        type: str
        default: ''
        description: Thumbprint of the ACME account key (RFC 7638). If it is empty, no challenge is answered.
      haproxy_mta_sts_policy:
        type: list
        elements: str
        default: []
        description: Lines of the MTA-STS policy. Without any, no policy is served.
      haproxy_service_name:
        type: str
        default: ''
        description: Server name that autoconfig gives to mail clients, in ASCII.
      haproxy_autoconfig_services:
        type: list
        elements: dict
        default: []
        description: What autoconfig chooses from. It is served only if there is submission, and IMAP or POP3.
        options:
          protocol:
            type: str
            required: true
            choices: [smtp, submission, imap, pop3, sieve]
            description: Protocol of the service.
          port:
            type: int
            required: true
            description: Public port.
          tls:
            type: str
            required: true
            choices: [implicit, starttls]
            description: How TLS begins.
