"""Measures the availability of the mail service as a client sees it (docs/availability.md)."""
