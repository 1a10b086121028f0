"""The maintenance switch, and the agent that reports it to load balancers."""
