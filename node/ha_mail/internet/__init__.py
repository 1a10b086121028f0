"""Public certificates and DNS."""
