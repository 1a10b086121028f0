scenario:
  name: prober
