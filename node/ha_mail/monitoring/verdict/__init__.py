"""The verdict of check-health.yml, calculated continuously on each monitor."""
