"""Trains rspamd with the mail that users move into and out of Junk."""
