scenario:
  name: clamav
