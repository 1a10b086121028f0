scenario:
  name: unbound
