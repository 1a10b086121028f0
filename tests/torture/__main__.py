"""Users work at random while faults are injected; then every copy is compared with a model. Run it inside lab/enter."""

import argparse
import fcntl
import os
import pathlib
import signal
import sys
import time
from collections.abc import Sequence

from . import cleanup, imports, report, schedule, verdict
from .lab import ROOT, Lab, LabError
from .results import Results
from .run import Run
from .sites import Sites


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
    usual = [kind for kind in schedule.ALL_KINDS if kind not in schedule.ON_REQUEST]
    arguments.kinds = [] if arguments.faults == "none" else arguments.faults.split() or usual
    if unknown := sorted(set(arguments.kinds) - set(schedule.ALL_KINDS)):
        parser.error(f"FAULTS: found {' '.join(unknown)}, expected none, or some of: {' '.join(schedule.ALL_KINDS)}")
    return arguments


def leave_out(arguments: argparse.Namespace, kinds: Sequence[str], found: str, expected: str = "it") -> None:
    """Drop the kinds that this lab cannot play, and refuse if they were named."""
    if named := " ".join(sorted(set(arguments.faults.split()) & set(kinds))):
        raise LabError(f"{found}, expected {expected} for {named}; name other FAULTS")
    arguments.kinds = [kind for kind in arguments.kinds if kind not in kinds]


def find_sites(lab: Lab, arguments: argparse.Namespace) -> Sites:
    """The lab's two sites. Their agents say whether there is a witness, so faults of a killed run are healed first."""
    sites = Sites(lab)
    if len(sites.statuses()) < len(sites.nodes):
        cleanup.heal_everything(lab)
    if sites.witnessed:
        # A takeover may or may not follow power-cut-all; site-powered-off waits for it.
        leave_out(arguments, ("both-sites-written", "power-cut-all"), f"lab {lab.name!r} has a witness", "none")
    else:
        leave_out(arguments, ("witness-lost",), f"lab {lab.name!r} has no witness")
    # The playbooks of a run need the inventory with which the lab was built.
    os.environ["WITNESS"] = str(int(sites.witnessed))
    os.environ.pop("LAB_SITE", None)
    return sites


def execute(arguments: argparse.Namespace) -> pathlib.Path:
    """Do a run; returns its directory."""
    directory = ROOT / ".cache/torture" / f"{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}-seed{arguments.seed}"
    lab = Lab(directory)
    features = {
        "monitoring": ("prometheus", schedule.MONITORING_KINDS),
        "rspamd": ("rspamd", schedule.INTERNET_KINDS + schedule.GUARD_KINDS + schedule.RELAY_KINDS),
        "checker for keepalived": ("ha-mail-vrrp-checker", schedule.CHECKER_KINDS),
        "LMTP tunnel": ("ha-mail-lmtp-tunnel", schedule.LMTP_KINDS),
        "archive": ("ha-mail-archive", schedule.ARCHIVE_KINDS),
        "fast failover of the database": ("ha-mail-patroni-fence", schedule.LEADER_KINDS),
    }
    for feature, (unit, kinds) in features.items():
        if not lab.having(unit):
            leave_out(arguments, kinds, f"lab {lab.name!r} has no {feature}")
    if set(lab.at_home(lab.having("haproxy"))) <= set(lab.mailservers):
        leave_out(arguments, schedule.BALANCER_KINDS, f"lab {lab.name!r} has no separate load balancer")
    if not imports.hosts(lab):
        leave_out(arguments, schedule.IMPORT_KINDS, f"lab {lab.name!r} has no importer, which lab/old-servers adds")
    if lab.two_sites or len(lab.mailservers) != 3 or set(lab.having("patroni")) != set(lab.mailservers):
        leave_out(
            arguments, schedule.QUORUM_KINDS, f"lab {lab.name!r} has another layout", "one site of three machines"
        )
    if not lab.two_sites:
        leave_out(arguments, schedule.SITE_KINDS, f"lab {lab.name!r} has no second site")
    elif arguments.restore:
        raise LabError(f"lab {lab.name!r} has two sites, expected one for RESTORE=1; use another lab")
    # The lock is a file of the lab itself, so it holds across checkouts and is removed with the lab.
    with open(f"/proc/{lab.outside.pid}/root/run/torture.lock", "w", encoding="utf-8") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"another run is using lab {lab.name!r}; wait for it to end") from None
        sites = find_sites(lab, arguments) if lab.two_sites else None
        directory.mkdir(parents=True)
        faults = f' FAULTS="{arguments.faults}"' if arguments.faults else ""
        faults += " RESTORE=1" * arguments.restore
        command = "LAYOUT=two-sites " * lab.two_sites + "make torture"
        (directory / "command").write_text(f"{command} SEED={arguments.seed} MINUTES={arguments.minutes:g}{faults}")
        print(f"Seed {arguments.seed}; histories and logs are in {directory}", flush=True)
        for number in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, signal.default_int_handler)
        run = Run(
            lab, arguments.seed, arguments.kinds, arguments.recovery_seconds, restore=arguments.restore, sites=sites
        )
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
