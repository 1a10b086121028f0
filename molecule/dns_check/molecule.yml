scenario:
  name: dns_check
