"""Keeps a reserve of space on the mail disk."""
