"""What the programs of several roles share on a node."""


class Problem(Exception):
    """One sentence: what was found, what was expected, what to do."""
