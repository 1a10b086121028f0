# In this order, because new processes of a running Postfix read main.cf at once, and need what it names.
__postfix_files: >-
  {{ (__postfix_internet_files if postfix_internet else []) + (__postfix_import_files if postfix_import_relay else [])
     + (__postfix_route_files if postfix_internet and __postfix_routes.recipients else []) + __postfix_common_files }}
__postfix_import_files:
  - src: directory.cf.j2
    dest: directory/unmoved.cf
    what: "Accounts that have not moved here yet, to themselves: the old server applies their forwards."
    query: SELECT address FROM mail.imports WHERE address = '%u@%d' AND relayed
  - src: directory.cf.j2
    dest: directory/relayed.cf
    what: "Accounts that have not moved here yet."
    query: SELECT 'old-server:{{ postfix_import_relay }}' FROM mail.imports WHERE address = '%u@%d' AND relayed
__postfix_internet_files:
  - {src: openssl.cf.j2, dest: openssl.cf}
  - src: directory.cf.j2
    dest: directory/own_senders.cf
    what: "Senders in a domain of the service, whose mail needs no second pass."
    query: SELECT 'DUNNO' FROM mail.active_domains WHERE name = '%d'
__postfix_route_files:
  - src: directory.cf.j2
    dest: directory/own_addresses.cf
    what: "Senders in a domain of the service, to themselves: the second pass does not rewrite them."
    query: SELECT '%s' FROM mail.active_domains WHERE name = '%d'

# Every lookup is a SELECT from a view that the role directory publishes; keys arrive in lower case and quoted.
# `%u@%d` asks only whole addresses, `%s` also '@domain', which is the key of a catch-all.
__postfix_common_files:
  - src: directory.cf.j2
    dest: directory/outdated.cf
    what: >-
      A replica that follows no leader may lack new addresses and domains, and a directory without a domain may be
      waiting for its restore. So neither must refuse any for good.
    query: >-
      SELECT '450 4.4.3 This address cannot be verified at present'
      WHERE '%d' <> '' AND (pg_is_in_recovery() AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver)
      OR NOT EXISTS (SELECT FROM mail.active_domains WHERE name <> '{{ postfix_probe_domain | lower }}'))
  - src: directory.cf.j2
    dest: directory/seats.cf
    what: "The way to an account's seat, if that is at this site. mail.login keeps its plan, unlike a query of a view."
    query: >-
      SELECT 'lmtp:unix:{{ __postfix_tunnel_dir }}/' || seat_address FROM mail.login('%u@%d', 'lmtp')
      WHERE account = '%u@%d'
      AND seat_address::inet = ANY ('{ {{ postfix_seats | map(attribute='address') | join(', ') }} }')
  - src: directory.cf.j2
    dest: directory/lists.cf
    what: "Aliases to which not everyone may write. main.cf has the class."
    query: SELECT 'restricted_list' WHERE mail.restricted_list('%u@%d') IS NOT NULL
  - {src: main.cf.j2, dest: main.cf}
  - {src: master.cf.j2, dest: master.cf}
  - {src: bounce.cf.j2, dest: bounce.cf}
  - src: directory.cf.j2
    dest: directory/domains.cf
    what: "Domains of the service. OK, because the health service asks this map too and takes the answer as a verdict."
    query: SELECT 'OK' FROM mail.active_domains WHERE name = '%s'
  - src: directory.cf.j2
    dest: directory/accounts.cf
    what: "Mailboxes."
    query: SELECT 'OK' FROM mail.active_accounts WHERE address = '%u@%d'
  - src: directory.cf.j2
    dest: directory/routes.cf
    what: "Aliases, catch-alls, copies, and every account to itself, so that a catch-all swallows no account and no user+tag."
    query: SELECT mail.destinations('%s')
  - src: directory.cf.j2
    dest: directory/always.cf
    what: "Addresses that every domain has (RFC 2142), where nobody has them by name. Asked after the routes."
    query: >-
      SELECT '{{ __postfix_postmaster_quoted }}' FROM mail.active_domains
      WHERE name = '%d' AND '%u' IN ('postmaster', 'abuse') AND '{{ __postfix_postmaster_quoted }}' <> ''
  - src: directory.cf.j2
    dest: directory/recipients.cf
    what: >-
      May mail for this address come in? Not if nobody would get it. For a single mailbox with a quota the restriction class of its seat answers
      (smtpd_restriction_classes); of several people one may be full. main.cf has the other classes.
    query: >-
      SELECT CASE WHEN count(destination) = 0 AND NOT ('%u' IN ('postmaster', 'abuse') AND NOT EXISTS
      (SELECT FROM mail.routes WHERE address = '%u@%d')) THEN 'closed_recipient'
      WHEN count(destination) <> 1 THEN 'DUNNO'
      ELSE coalesce(nullif(concat_ws(', ',
      CASE WHEN min(seat_name) IN ({{ postfix_seats | map(attribute='name') | map('regex_replace', "^(.*)$", "'\1'") | join(', ') }})
      AND (SELECT quota_bytes FROM mail.stored_mailbox(min(r.mailbox))) > 0
      THEN 'quota_' || replace(min(seat_name), '-', '_') END,
      CASE WHEN min(r.mailbox) = '%u@%d' THEN 'account_recipient' END), ''), 'DUNNO') END
      FROM mail.recipients('%u@%d', 2) r
  - src: directory.cf.j2
    dest: directory/unreachable.cf
    what: "Addresses of the service that nobody answers for, on the way to their own domain (transport_maps)."
    query: >-
      SELECT '%u=%d@unreachable.invalid' FROM mail.active_domains WHERE name = '%d' AND NOT EXISTS (SELECT FROM mail.recipients('%u@%d', 1))
      AND NOT ('%u' IN ('postmaster', 'abuse') AND NOT EXISTS (SELECT FROM mail.routes WHERE address = '%u@%d'))
  - src: directory.cf.j2
    dest: directory/senders.cf
    what: "Logins that may send as an address."
    query: SELECT mail.logins_for('%u@%d')

__postfix_tunnel_dir: /run/ha-mail-lmtp

__postfix_routes: "{{ postfix_relays | mail.ha.relay_routes(postfix_service_name) }}"
__postfix_rewrites: "{{ postfix_internet and postfix_srs }}"
__postfix_devices: "{{ postfix_devices | mail.ha.device_access }}"
__postfix_relay_logins: "{{ __postfix_routes.relays | selectattr('login') | list }}"
__postfix_relay_cas: "{{ __postfix_routes.relays | selectattr('ca') | list }}"
# A reply, after its first digit, with which a relay refuses this client and not the message: the codes of RFC 4954,
# Exchange's for a missing login or connector, and the usual texts. Both Postfix and Python read this expression.
__postfix_relay_refusal: "{{ '(' ~ __postfix_relay_refusals | join('|') ~ ').*' }}"
__postfix_relay_refusals:
  - "(21|30|34|35|38)[- ]"
  - "[0-9][0-9][- ][45][.]7[.](8|9|11|12|13|14|57|64|139) "
  - ".*relay(ing)? (access |is )?(denied|prohibited|not (allowed|permitted))"
  - ".*(unable|not (allowed|permitted|authorized)) to relay"
  - ".*(client host|helo command) rejected"
  - "54[- ]5[.]7[.]1 .*address rejected: access denied"
  - ".*(authentication (is )?required|not authenticated|(must|please) authenticate|not logged in)"

# As text of SQL within a file of Postfix, where a percent sign is special.
__postfix_postmaster_quoted: "{{ postfix_postmaster | replace(\"'\", \"''\") | replace('%', '%%') }}"

# Who may send to all, and to domains with a list of their own.
__postfix_sender_lists: "{{ [{'name': 'all', 'senders': postfix_senders}] + __postfix_choosy_domains }}"
__postfix_choosy_domains: "{{ postfix_domain_senders | selectattr('senders', 'defined') | selectattr('senders') | list }}"

# TCP keepalives end a query to a machine that is gone. If the machine lives but never answers, proxymap's watchdog ends the query.
__postfix_uri_options: >-
  sslmode=verify-full&sslrootcert=/etc/ha-mail/tls/ca.crt&passfile=/etc/ha-mail/postfix.pgpass&connect_timeout={{ postfix_directory_timeout
  }}&keepalives_idle=2&keepalives_interval=1&keepalives_count=3&tcp_user_timeout=4000

# Seconds: one round over all databases when none of them answers, and one more turn.
__postfix_directory_patience: "{{ postfix_directory_timeout | int * (1 + postfix_directory_sockets | length + postfix_directory_hosts | length) }}"

# Settings that a running master applies only after a restart.
__postfix_restart_parameters:
  inet_interfaces: all
  inet_protocols: "{{ postfix_inet_protocols }}"
  import_environment: >-
    MAIL_CONFIG MAIL_DEBUG MAIL_LOGTAG TZ LANG=C POSTLOG_SERVICE POSTLOG_HOSTNAME PGPORT={{ postfix_directory_port }}
    PGCONNECT_TIMEOUT={{ postfix_directory_timeout }}
