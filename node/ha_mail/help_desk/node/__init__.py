"""The share of one mail server in a command, in a process that systemd starts for each connection."""
