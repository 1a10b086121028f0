"""Stops this node's GlusterFS brick while its disk hangs."""
