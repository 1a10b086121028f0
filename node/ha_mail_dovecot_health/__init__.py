"""The health service of Dovecot."""
