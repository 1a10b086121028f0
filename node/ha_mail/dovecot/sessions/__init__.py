"""Closes the sessions of accounts whose credentials were revoked."""
