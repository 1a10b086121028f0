"""Wait for a condition, with a deadline."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")


def wait_for(
    condition: Callable[[], Value | None], seconds: float, failure: str | Callable[[], str], interval: float = 1
) -> Value:
    """The first true value of `condition`. The test fails with the message `failure` if there is none in time."""
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        assert time.monotonic() < deadline, f"after {seconds} s: {failure() if callable(failure) else failure}"
        time.sleep(interval)
    return value
