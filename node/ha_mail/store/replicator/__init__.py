"""Replicates mailboxes from the primary of a seat to its other copies. The role's README has the design."""
