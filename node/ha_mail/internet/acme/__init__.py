"""Orders, verifies and installs the public certificates of one node, with uacme."""
