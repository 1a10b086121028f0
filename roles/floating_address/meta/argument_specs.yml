argument_specs:
  main:
    short_description: Have the hoster route each floating address to the load balancer that is its VRRP master
    options:
      floating_address_packages:
        type: list
        elements: str
        default: [curl, jq]
        description: Debian packages that the two commands need.
      floating_address_entries:
        type: list
        elements: dict
        required: true
        description: The floating addresses.
        options:
          address: {type: str, required: true, description: The public address.}
          marker: {type: str, required: true, description: The address that keepalived moves in its place.}
      floating_address_commands:
        type: dict
        required: true
        description: The shell commands who_has and bring_here.
      floating_address_secrets:
        type: dict
        required: true
        no_log: true
        description: Files for the commands, name to content.
      floating_address_machine:
        type: str
        required: true
        description: What the hoster calls this machine.
      floating_address_voters:
        type: list
        elements: str
        required: true
        description: >-
          Addresses of an odd number of nodes. A load balancer acts only while it reaches a majority of them.
      floating_address_poll_seconds:
        type: int
        default: 60
        description: Polling interval in seconds while the address is routed here. Hosters limit the rate of requests.
      floating_address_retry_seconds:
        type: int
        default: 10
        description: >-
          Retry interval in seconds while the address is not yet routed here. It doubles up to
          floating_address_poll_seconds.
      floating_address_command_seconds:
        type: int
        default: 120
        description: >-
          Timeout of a command in seconds. Some hosters answer only when the address has moved, after a minute.
