scenario:
  name: monitoring
