"""Ten times the usual size, on the running lab."""
