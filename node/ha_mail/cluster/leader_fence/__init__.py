"""Replaces a lost database leader before its lease expires. roles/postgresql/README.md has the protocol."""
