"""What Dovecot calls or consults, and the care of its sessions and mailboxes."""
