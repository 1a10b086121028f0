"""Reads and writes mailboxes from another host, for backups, the archive and imports."""
