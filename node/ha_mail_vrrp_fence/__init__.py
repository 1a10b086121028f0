"""Closes connections and stops deliveries when a VIP moves."""
