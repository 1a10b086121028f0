scenario:
  name: node_monitor
