"""The mail store: its replicator, and the checks of its disk."""
