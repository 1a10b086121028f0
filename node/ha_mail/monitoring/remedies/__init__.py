"""Automatic remedies of a node, run by ha-mail-health. See docs/remedies.md."""
