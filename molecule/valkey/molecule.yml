scenario:
  name: valkey
