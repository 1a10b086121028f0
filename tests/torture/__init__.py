"""Model-based users under seeded faults, against a running lab: see README.md."""
