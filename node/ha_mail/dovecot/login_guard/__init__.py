"""Dovecot's authentication policy server, which slows down password guessing."""
