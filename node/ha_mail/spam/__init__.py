"""The services around rspamd: sender lookups, learning, and Valkey."""
