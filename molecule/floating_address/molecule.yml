scenario:
  name: floating_address
