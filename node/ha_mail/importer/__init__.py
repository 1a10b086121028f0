"""Imports mailboxes from an old server (docs/migrating.md).

    old server --source.py--> stage.py --mirror.py, before the cut-over--> the closed mailbox
                                       --stragglers.py, after it---------> the open mailbox

The stage is a copy on this host. It gives each message a GUID that survives a kill and a failover, by which the
replicator recognizes a message that was sent twice. steps.py has the order, and directory.py closes and opens accounts.
Access to the new mailboxes is in ha_mail.transfer.
"""
