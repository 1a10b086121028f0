"""Users work at random while faults are injected; then every copy is compared with a model. Run it inside lab/enter."""

import argparse
import fcntl
import pathlib
import signal
import sys
import time

from . import report, schedule, verdict
from .lab import ROOT, Lab, LabError
from .results import Results
from .run import Run


def parse_arguments() -> argparse.Namespace:
    """The command line."""
    parser = argparse.ArgumentParser(prog="python -m tests.torture", description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--minutes", type=float, default=5, help="no round of faults starts after this time")
    parser.add_argument("--faults", default="", help=f"none, or some of: {' '.join(schedule.ALL_KINDS)}")
    parser.add_argument("--keep-disks", action="store_true", help="leave the loop-mounted disks for the next run")
    parser.add_argument("--restore", action="store_true", help="at the end, back up, empty all mail disks, and restore")
    parser.add_argument("--recovery-seconds", type=float, default=240, help="timeout of each wait for the cluster")
    parser.add_argument("--judge", type=pathlib.Path, metavar="DIRECTORY", help="only print the verdict of a saved run")
    arguments = parser.parse_args()
    arguments.kinds = [] if arguments.faults == "none" else arguments.faults.split() or list(schedule.ALL_KINDS)
    if unknown := sorted(set(arguments.kinds) - set(schedule.ALL_KINDS)):
        parser.error(f"FAULTS: found {' '.join(unknown)}, expected none, or some of: {' '.join(schedule.ALL_KINDS)}")
    return arguments


def execute(arguments: argparse.Namespace) -> pathlib.Path:
    """Do a run; returns its directory."""
    directory = ROOT / ".cache/torture" / f"{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}-seed{arguments.seed}"
    lab = Lab(directory)
    features = {
        "monitoring": ("prometheus", schedule.MONITORING_KINDS),
        "rspamd": ("rspamd", schedule.INTERNET_KINDS),
        "fast failover of the database": ("ha-mail-patroni-fence", schedule.LEADER_KINDS),
    }
    for feature, (unit, kinds) in features.items():
        if not lab.having(unit):
            if named := " ".join(sorted(set(arguments.faults.split()) & set(kinds))):
                raise LabError(f"lab {lab.name!r} has no {feature}, expected it for {named}; name other FAULTS")
            arguments.kinds = [kind for kind in arguments.kinds if kind not in kinds]
    # The lock is a file of the lab itself, so it holds across checkouts and is removed with the lab.
    with open(f"/proc/{lab.outside.pid}/root/run/torture.lock", "w", encoding="utf-8") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"another run is using lab {lab.name!r}; wait for it to end") from None
        directory.mkdir(parents=True)
        faults = f' FAULTS="{arguments.faults}"' if arguments.faults else ""
        faults += " RESTORE=1" * arguments.restore
        (directory / "command").write_text(f"make torture SEED={arguments.seed} MINUTES={arguments.minutes:g}{faults}")
        print(f"Seed {arguments.seed}; histories and logs are in {directory}", flush=True)
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.default_int_handler)
        run = Run(lab, arguments.seed, arguments.kinds, arguments.recovery_seconds, arguments.restore)
        run.execute(arguments.minutes * 60, each_kind=bool(arguments.faults), keep_disks=arguments.keep_disks)
    return directory


def main() -> int:
    """Returns the exit code: 0 passed, 1 failed, 2 could not run."""
    arguments = parse_arguments()
    try:
        directory = arguments.judge or execute(arguments)
    except (LabError, KeyboardInterrupt) as error:
        print(f"No verdict: {str(error) or 'interrupted'}.", file=sys.stderr)
        return 2
    results = Results(directory)
    history, events = results.history(), results.events()
    checks = verdict.judge(history, results.views(), events)
    text = report.render(checks, history, events, (directory / "command").read_text())
    (directory / "verdict.txt").write_text(text + "\n", encoding="utf-8")
    print(text)
    return int(any(check.findings for check in checks))


if __name__ == "__main__":
    sys.exit(main())
