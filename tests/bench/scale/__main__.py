"""Fills the running lab with a large site, and times failures and playbooks on it. Run it inside lab/enter."""

import argparse
import json
import signal
import sys
import time

from tests.torture.lab import ROOT, Lab, LabError

from . import filling, operations, pauses, traffic
from .site import MAX_ACCOUNTS, MIN_ACCOUNTS, Site

OUTPUT = ROOT / ".cache/scale"
STEPS = {
    "fill": filling.fill,
    "append": traffic.append,
    "alias": traffic.alias,
    "overload": traffic.overload,
    "overload-failover": traffic.overload_failover,
    "backlog": traffic.backlog,
    "pause": pauses.once,
    "pauses": pauses.repeatedly,
    "login-storm": traffic.login_storm,
    "failover": operations.failover,
    "restart": operations.restart,
    "health": operations.check_health,
    "backup": operations.back_up,
    "restore-test": operations.prove_restore,
    "rebuild": operations.rebuild,
    "upgrade": operations.upgrade,
    "remove": filling.remove,
}


def parse_arguments():
    parser = argparse.ArgumentParser(prog="python -m tests.bench.scale", description=__doc__)
    parser.add_argument("steps", nargs="*", help=f"by default all: {' '.join(STEPS)}; the site stays until `remove`")
    parser.add_argument("--accounts", type=int, default=MAX_ACCOUNTS, help="all other sizes are in proportion")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.steps if name not in STEPS]:
        parser.error(f"STEPS: found {' '.join(unknown)}, expected some of: {' '.join(STEPS)}")
    if not MIN_ACCOUNTS <= arguments.accounts <= MAX_ACCOUNTS:
        parser.error(f"ACCOUNTS: found {arguments.accounts}, expected {MIN_ACCOUNTS} to {MAX_ACCOUNTS}")
    return arguments


def execute(arguments):
    OUTPUT.mkdir(parents=True, exist_ok=True)
    site = Site(Lab(OUTPUT), arguments.accounts)
    path = OUTPUT / f"{arguments.accounts}.json"
    results = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
    for name in arguments.steps or STEPS:
        if name not in ("fill", "remove"):
            site.require()
        print(f"{time.strftime('%T')} {name}", file=sys.stderr, flush=True)
        results[name] = {"failed": True}
        path.write_text(json.dumps(results, indent=1) + "\n", encoding="utf-8")
        began = time.monotonic()
        results[name] = STEPS[name](site) | {"step_seconds": round(time.monotonic() - began)}
        print(f"{name}: {', '.join(f'{key} {value}' for key, value in results[name].items())}", flush=True)
        path.write_text(json.dumps(results, indent=1) + "\n", encoding="utf-8")
    print(f"As JSON: {path}")


def main():
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        execute(arguments)
    except (LabError, KeyboardInterrupt) as error:
        print(f"Failed: {str(error) or 'interrupted'}. STEPS=remove removes the site.", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
