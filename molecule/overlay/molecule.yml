scenario:
  name: overlay
