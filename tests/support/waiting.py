"""Wait for a condition, with a deadline."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")


def wait_for(
    condition: Callable[[], Value | None],
    seconds: float,
    failure: str | Callable[[], object] = "the condition is still false",
    interval: float = 1,
) -> Value:
    """The first true value of `condition`. The test fails with the message `failure` if there is none in time."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, (
            f"timed out after {seconds} s: {failure() if callable(failure) else failure}"
        )
        time.sleep(interval)
    return value


def wait_for_value(
    read: Callable[[], Value],
    is_expected: Callable[[Value], object],
    seconds: float,
    describe: Callable[[Value], object] = str,
    interval: float = 1,
) -> Value:
    """The first value of `read` that is as expected. If there is none in time, the failure describes the last one."""
    last: list[Value] = []

    def condition() -> object:
        last[:] = [read()]
        return is_expected(last[0])

    wait_for(condition, seconds, lambda: describe(last[0]), interval)
    return last[0]
