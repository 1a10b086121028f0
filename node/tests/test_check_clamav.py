"""check-clamav of role clamav: the age of the signatures."""

import datetime


def test_build_time_of_the_signatures(load):
    built_at = load("node/bin/check-clamav").built_at
    assert (
        built_at("ClamAV 1.4.6/27780/Thu Oct  2 08:26:01 2025") == datetime.datetime(2025, 10, 2, 8, 26, 1).timestamp()
    )
    assert built_at("ClamAV 1.4.6") == 0
