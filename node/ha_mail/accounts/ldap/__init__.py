"""Accounts and aliases from LDAP (docs/ldap.md): server.py reads, changes.py decides, and service.py writes."""
