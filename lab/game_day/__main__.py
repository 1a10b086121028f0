"""Find and repair a hidden fault on the lab: make game-day [SCENARIO=n] [SEED=n]. See docs/game-day.md."""

import argparse
import os
import random
import signal
import sys

from tests.torture.lab import LabError

from . import game, traffic
from .cluster import Cluster
from .injector import SIGNALS, exclusive
from .scenarios import NUMBERS, scenarios


def main(argv: list[str]) -> int:
    """The exit code is 0 whatever the score, 1 after an error, and 130 after an interruption."""
    parser = argparse.ArgumentParser(prog="game-day", description=__doc__)
    # make passes its variables in the environment.
    parser.add_argument("--scenario", type=int, default=os.environ.get("SCENARIO") or None, help="by default random")
    parser.add_argument("--seed", type=int, default=os.environ.get("SEED") or random.randrange(10000))
    options = parser.parse_args(argv)
    number = random.Random(f"scenario {options.seed}").choice(NUMBERS) if options.scenario is None else options.scenario
    if number not in NUMBERS:
        parser.error(f"SCENARIO: found {number}, expected {NUMBERS[0]} to {NUMBERS[-1]}; omit it for a random one")
    try:
        cluster = Cluster()
        with exclusive(cluster) as injector:
            if injector.unfinished or traffic.exists(cluster):
                print("The last run did not finish, so this one only repairs the lab.")
                game.clean_up(cluster, injector)
            else:
                game.play(cluster, injector, scenarios(cluster, options.seed)[number])
                print(f"Play it again: make game-day SCENARIO={number} SEED={options.seed}")
    except (KeyboardInterrupt, EOFError):
        print("Interrupted. If anything is left to restore, `make game-day` does that.")
        return 130
    except LabError as error:
        print(f"game-day: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    for signal_number in SIGNALS:
        signal.signal(signal_number, signal.default_int_handler)
    sys.exit(main(sys.argv[1:]))
