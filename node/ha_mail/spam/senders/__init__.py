"""Directory lookups for rspamd, which has no PostgreSQL client."""
