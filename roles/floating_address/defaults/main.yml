floating_address_packages: [curl, jq]
floating_address_poll_seconds: 60
floating_address_retry_seconds: 10
floating_address_command_seconds: 120
