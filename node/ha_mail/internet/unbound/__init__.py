"""Checks and supervision of a mail server's validating resolver. See roles/unbound/README.md."""
