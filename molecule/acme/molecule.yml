scenario:
  name: acme
