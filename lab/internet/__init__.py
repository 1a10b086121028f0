"""The lab's own Internet, which runs on the host `outside`. See README.md."""
