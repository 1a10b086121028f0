"""What the attempts of probes.py say about a period."""

import itertools


def longest_gap(attempts, began, ended):
    """The longest time without a success that overlaps the period, in full. None if it has no known start or end."""
    successes = sorted(end for _start, end, succeeded in attempts if succeeded)
    if not successes or successes[0] > began or successes[-1] < ended:
        return None
    return max(
        later - earlier for earlier, later in itertools.pairwise(successes) if later >= began and earlier <= ended
    )


def failures(attempts, began, ended):
    """The attempts that began in the period and failed. A gap does not show them while others succeed."""
    return sum(began <= start < ended and not succeeded for start, _end, succeeded in attempts)
