"""CPU time per operation: the cluster against one plain node."""
