"""Runs the commands of the checks, without a new process while they keep succeeding.

A shortcut can only confirm a success. The program itself runs first, whenever its shortcut fails or sees a change,
for as long as it fails, and at least every hour. So every failure and its message are those of mail.ha.check_health.
"""

import dataclasses
import random
import time
from collections.abc import Callable

from ansible_collections.mail.ha.plugins.module_utils._health import asking

MAX_AGE_SECONDS = 3600
Environment = dict[str, str]
# Exit code, standard output, standard error.
Result = tuple[int, str, str]


@dataclasses.dataclass(frozen=True)
class Shortcut:
    """What stands in for a program.

    :ivar read: raises if anything is wrong. Otherwise it returns all that the program's result depends on, and the last
        output is reused while that stays equal; or, with ``is_output``, what the program would print.
    :ivar interval: seconds between runs, for a command of the check "node" that costs more than this process sees.
    :ivar good_output: the only output that is a success, for a program that also exits with 0 after a failure.
    """

    read: Callable[[], object]
    is_output: bool = False
    interval: float = 0
    good_output: str | None = None


@dataclasses.dataclass(frozen=True)
class _Success:
    result: Result
    state: object
    expires: float


def _read(shortcut: Shortcut) -> object:
    try:
        return shortcut.read()
    except (Exception, SystemExit):  # the program will say what is wrong
        return object()  # equal to no other


class Shortcuts:
    """A substitute for asking.run. Threads may share it: it holds no lock for which one could wait.

    :param find: the shortcut of a command, if it has one
    """

    def __init__(
        self,
        find: Callable[[list[str], Environment], Shortcut | None],
        spawn: Callable[[list[str], Environment], Result] = asking.spawn,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._find, self._spawn, self._clock = find, spawn, clock
        # None after a failure.
        self._successes: dict[object, _Success | None] = {}

    def __call__(self, argv: list[str], environment: Environment | None = None) -> Result:
        """Answer a command."""
        command, environment = asking.unbounded(argv), environment or {}
        shortcut = self._find(command, environment)
        if not shortcut:
            return self._spawn(argv, environment)
        key = (*command, *environment.items())
        last = self._successes.get(key)
        if last and self._clock() < last.expires:
            state = _read(shortcut)
            if shortcut.is_output and isinstance(state, str):
                return 0, state, ""
            if state == last.state:
                return last.result
        elif shortcut.is_output or (not last and key in self._successes):
            # A daemon that hangs would make both the shortcut and the program wait for their timeouts.
            state = object()
        else:
            state = _read(shortcut)
        self._successes[key] = None
        result = self._spawn(argv, environment)
        if result[0] == 0 and shortcut.good_output in (None, result[1].strip()):
            # After a change during the run, it is unknown which state the output describes.
            is_reusable = not shortcut.is_output and state == _read(shortcut)
            # At random, or all programs of all nodes would run in the same minute.
            expires = self._clock() + MAX_AGE_SECONDS * random.uniform(0.5, 1)
            self._successes[key] = _Success(result, state if is_reusable else object(), expires)
        return result
