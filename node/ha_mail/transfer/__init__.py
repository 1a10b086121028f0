"""Reads and writes mailboxes from another host, for backups, the archive and imports. It imports none of those.

Other systems: doveadm and store (Dovecot), mailboxes and pause (PostgreSQL), replicator, active_site (site agents).
Writing mail: plan decides, transfer adds messages, and replace exchanges folders.
Telling messages apart: identity, headers, collisions. Output: progress, units.
settings reads the file of role backup, which also serves imports.
"""
