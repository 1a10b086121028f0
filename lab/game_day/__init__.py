"""Game days, and the lab faults that they share with the test of the runbooks. See docs/game-day.md."""
