# Of each service: all sessions, and those of one client address.
__haproxy_limits: "{{ haproxy_services | mail.ha.haproxy_limits(haproxy_maxconn, haproxy_source_connections) }}"
# Sessions for keepalived's questions, monitoring and people, beside those of clients.
__haproxy_status_sessions: 100
# What autoconfig offers, the preferred first: IMAP before POP3, and implicit TLS before STARTTLS (RFC 8314).
__haproxy_incoming: >-
  {{ haproxy_autoconfig_services | selectattr('protocol', 'in', ['imap', 'pop3']) | sort(attribute='protocol,tls') }}
__haproxy_outgoing: >-
  {{ haproxy_autoconfig_services | selectattr('protocol', 'equalto', 'submission') | sort(attribute='tls') }}
# A browser has one connection, and only while it is active.
__haproxy_webmail_sessions: "{{ haproxy_maxconn | int // 8 if haproxy_webmail_port else 0 }}"
