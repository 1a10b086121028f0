"""Limits the size of the folder of recently deleted mail."""
