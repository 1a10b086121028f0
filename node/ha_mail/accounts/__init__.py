"""Ways in which accounts change without a playbook: LDAP, and the password page."""
