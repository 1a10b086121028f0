"""Tells Postfix which deliveries may be repeats."""
