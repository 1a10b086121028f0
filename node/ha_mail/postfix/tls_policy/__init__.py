"""Postfix's table of outbound TLS policies: MTA-STS, unless DANE applies. See roles/mta_sts/README.md."""
