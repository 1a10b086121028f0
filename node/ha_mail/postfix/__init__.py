"""What Postfix consults: the queue journal, the table of repeats, and TLS policies."""
