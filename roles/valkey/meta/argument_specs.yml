argument_specs:
  main:
    short_description: Run Valkey with Sentinel for the spam filter and the sending limits
    options:
      valkey_packages:
        type: list
        elements: str
        default: [valkey-server]
        description: Debian packages of the server, which is also the Sentinel.
      valkey_proxy_packages:
        type: list
        elements: str
        default: [haproxy]
        description: Debian packages of the proxy, on nodes with a server.
      valkey_address:
        type: str
        required: true
        description: This node's address.
      valkey_servers:
        type: list
        elements: dict
        required: true
        description: The nodes that run a server, each with name, address and fqdn.
      valkey_sentinels:
        type: list
        elements: str
        required: true
        description: Addresses of the nodes that run a Sentinel. A failover needs a majority of them.
      valkey_ports:
        type: dict
        required: true
        description: The ports `server` and `sentinel` between nodes, and `read` and `write` at 127.0.0.1.
      valkey_on_load_balancer:
        type: bool
        required: true
        description: Whether haproxy.service is in use on this node. If not, it is disabled.
      valkey_further_passwords:
        type: dict
        no_log: true
        default: {}
        description: For admin, client and backup, lists of passwords that are accepted too during a rotation.
      valkey_admin_password:
        type: str
        required: true
        no_log: true
        description: Password for replication, the Sentinels and the agent.
      valkey_client_password:
        type: str
        required: true
        no_log: true
        description: Password of the user `rspamd`.
      valkey_backup_password:
        type: str
        required: true
        no_log: true
        description: Password of the user `backup`.
      valkey_max_memory_mib:
        type: int
        default: 128
        description: >-
          MiB of data, at least 16, above which the least recently used keys are evicted. Use the same value on all
          mail servers.
      valkey_down_after_ms:
        type: int
        default: 3000
        description: >-
          Milliseconds, at least 1000, without an answer after which the primary is replaced. Less causes failovers on
          a busy machine.
