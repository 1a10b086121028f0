argument_specs:
  main:
    short_description: Roundcube on the mail servers, behind the VIPs
    options:
      webmail_packages:
        type: list
        elements: str
        default:
          [curl, dbconfig-no-thanks, nginx, php-fpm, php-zip, postgresql-client, roundcube-core, roundcube-pgsql,
           roundcube-plugins]
        description: Debian packages.
      webmail_workers:
        type: int
        default: 8
        description: PHP processes of a node at most. Each has a database connection, of which a database allows 20.
      webmail_idle_minutes:
        type: int
        default: 60
        description: Minutes without a request after which a session ends. An open tab sends requests.
      webmail_extra_settings:
        type: dict
        default: {}
        description: Roundcube's options, such as product_name, support_url and plugins. Those of the role win.
      webmail_address: {type: str, required: true, description: The node's address on which the web server listens.}
      webmail_ports:
        type: dict
        required: true
        description: The ports webmail (with a PROXY header), webmail_submission, imaps, sieve and postgresql.
      webmail_loadbalancers: {type: list, elements: str, required: true, description: The addresses that may connect.}
      webmail_seats:
        type: list
        elements: dict
        required: true
        description: The address and fqdn of each seat. Any of them refuses an unknown login name.
      webmail_service_name: {type: str, required: true, description: Shown on the page.}
      webmail_message_size_limit: {type: int, required: true, description: Bytes of a message that Postfix accepts.}
      webmail_directory_hosts:
        type: list
        elements: str
        required: true
        description: Host names of the database nodes of both sites, the nearest first.
      webmail_directory_password: {type: str, required: true, no_log: true, description: Of mail_webmail.}
      webmail_secret:
        type: str
        required: true
        no_log: true
        description: From which the keys of sessions and cookies are derived. The same on all mail servers.
