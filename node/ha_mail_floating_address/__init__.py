"""Routes a hosting provider's floating addresses to the VRRP master."""
