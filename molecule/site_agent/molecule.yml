scenario:
  name: site_agent
