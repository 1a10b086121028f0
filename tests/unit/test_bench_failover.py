"""The arithmetic of the failover benchmark."""

import pytest

from tests.bench.failover import outages

# A session that began before the outage ends in it; one that began in it waits until its end.
ATTEMPTS = [(0, 1, True), (1, 2, True), (2, 5, False), (3, 7, True), (4, 4.5, False), (6, 6.5, True), (8, 9, True)]


@pytest.mark.parametrize(("began", "ended", "seconds"), [(1, 1.5, 1), (1.5, 8, 4.5), (3, 4, 4.5), (7.5, 8, 2)])
def test_a_gap_counts_in_full_in_each_period_that_it_overlaps(began, ended, seconds):
    assert outages.longest_gap(ATTEMPTS, began, ended) == seconds


@pytest.mark.parametrize(
    ("attempts", "began", "ended"), [(ATTEMPTS, 0.5, 3), (ATTEMPTS, 3, 10), ([(1, 2, False)], 1, 2)]
)
def test_an_outage_without_a_start_or_an_end_has_no_length(attempts, began, ended):
    assert outages.longest_gap(attempts, began, ended) is None


def test_a_failure_belongs_to_the_period_in_which_it_began():
    assert [outages.failures(ATTEMPTS, *period) for period in ((0, 2), (2, 4), (4, 9))] == [0, 1, 1]
