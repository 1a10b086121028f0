"""What each subcommand of ha-mail does, on the node where it was typed."""
