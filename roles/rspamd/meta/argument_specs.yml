argument_specs:
  main:
    short_description: Sign, authenticate and filter mail
    options:
      rspamd_packages:
        type: list
        elements: str
        default: [rspamd, procps, python3-psycopg2]
        description: Debian packages to install.
      rspamd_junk_score:
        type: float
        default: 7
        description: Score from which inbound mail goes into Junk.
      rspamd_reject_score:
        type: float
        default: 25
        description: Score from which inbound mail is refused; 0 refuses nothing for its score.
      rspamd_recipients_per_hour:
        type: int
        default: 200
        description: Recipients to which an account may send at once, and again each hour; 0 is no limit.
      rspamd_recipients_per_day:
        type: int
        default: 1000
        description: The same for a day.
      rspamd_unlimited_accounts:
        type: list
        elements: str
        default: []
        description: Accounts or whole domains without the hourly and daily limits.
      rspamd_foreign_author_accounts:
        type: list
        elements: str
        default: []
        description: Accounts of applications, such as a contact form, that may put any foreign address into From.
      rspamd_trusted_networks:
        type: list
        elements: str
        default: []
        description: >-
          Addresses or networks whose mail on port 25 is not checked and may use our domains. They cannot relay,
          unlike those of C(mail_devices).
      rspamd_dmarc_exempt_senders:
        type: list
        elements: str
        default: []
        description: >-
          From addresses, domains, or C(.domain) for all subdomains, to whose mail neither DMARC nor a failure of SPF
          is applied. It is still scored. Anyone can send in their name.
      rspamd_trusted_arc_sealers:
        type: list
        elements: str
        default: []
        description: >-
          Domains (C(d=) of ARC-Seal) of mailing lists and forwarders whose report that DMARC passed there counts here.
      rspamd_public_services:
        type: bool
        default: true
        description: >-
          Whether rspamd queries its default block lists and the maps and fuzzy hashes of rspamd.com. Their terms limit
          free use, and some refuse queries that come through a large provider's resolver.
      rspamd_spamhaus_key:
        type: str
        default: ''
        no_log: true
        description: >-
          Key of Spamhaus's Data Query Service, for a site that the public zones refuse. Encrypt it with ansible-vault.
      rspamd_public_suffixes:
        type: list
        elements: str
        default: []
        description: For labs, replaces the public suffix list, which is slow to compile.
      rspamd_header_rules:
        type: list
        elements: dict
        default: []
        description: The site's own scoring rules.
        options:
          header: {type: str, required: true, description: Name of a header.}
          contains: {type: str, required: true, description: Text to find in it in any case.}
          score: {type: float, required: true, description: Points to add; may be negative.}
      rspamd_scanners:
        type: int
        default: 2
        description: Number of scanning processes. With one, a large message delays all others.
      rspamd_extra_settings:
        type: dict
        default: {}
        description: The site's own sections of rspamd.conf; see docs/extra-settings.md.
      rspamd_service_name:
        type: str
        required: true
        description: Domain of ARC seals, and of the signatures of mail that the nodes write.
      rspamd_node_names:
        type: list
        elements: str
        required: true
        description: Host names of the mail servers.
      rspamd_cluster_addresses:
        type: list
        elements: str
        required: true
        description: Addresses of the nodes, which send probes on port 25.
      rspamd_probe_domain:
        type: str
        required: true
        description: Domain of the probe accounts, which have no sending limits.
      rspamd_dkim_selectors:
        type: list
        elements: str
        required: true
        description: Names of the DKIM keys, in order of preference.
      rspamd_dkim_keys:
        type: list
        elements: str
        required: true
        no_log: true
        description: Their private RSA keys in PEM form.
      rspamd_sender_lists:
        type: list
        elements: dict
        required: true
        description: Sender lists, each with C(name), a domain or C(all), and C(senders).
      rspamd_devices:
        type: list
        elements: dict
        default: []
        description: Devices and applications that send without a login, as in C(mail_devices).
      rspamd_nameservers:
        type: list
        elements: str
        required: true
        description: Resolvers to ask if the one on the node does not answer.
      rspamd_message_size_limit:
        type: int
        required: true
        description: Largest message that Postfix accepts, in bytes.
      rspamd_directory:
        type: dict
        required: true
        description: Hosts of the directory in order of preference, and its port.
      rspamd_directory_user:
        type: str
        default: mail_reader
        description: The database login for lookups.
      rspamd_directory_password:
        type: str
        required: true
        no_log: true
        description: Password of the directory's reader.
      rspamd_valkey_ports:
        type: dict
        required: true
        description: Local ports C(read) and C(write) of Valkey.
      rspamd_valkey_password:
        type: str
        required: true
        no_log: true
        description: Password of Valkey's user rspamd.
      rspamd_virus_scan:
        type: bool
        required: true
        description: Whether the node's ClamAV scans inbound and submitted mail.
