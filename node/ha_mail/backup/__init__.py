"""Backups of all mail and of the directory, on a host that the other nodes cannot reach.

Everything is below one folder::

    present/mail/DOMAIN/NAME    a copy of each mailbox, by its id, with a manifest
    present/directory           the database: base backups, and its WAL without a gap
    present/learnt              what the spam filter has learnt (learnt.py)
    present/*.json              what the last run lacks, held snapshots, and the former ids of mailboxes (history.py)
    archive                     snapshots of present (restic)
    restores                    the last restore of each mailbox, for a repeated request
    state.json                  what was done when, and what went wrong

With two sites, periods says when there is work, and keeps the WAL of different database histories apart.

Backing up: run, fetch, manifest, remotes, prove, probes. Restoring mail: restore, copies, messages, whole. Restoring
the directory: recovery, accounts, lost_directory. Other systems: archive and key_check (restic), directory
(PostgreSQL). Commands and their output: words, health, report. Access to mailboxes is in ha_mail.transfer.
"""
