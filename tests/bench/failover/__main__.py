"""For how long new sessions fail after a fault, and after its repair. Run it inside lab/enter, on an idle lab."""

import argparse
import json
import pathlib
import signal
import subprocess
import sys
import time

from tests.bench import settling
from tests.torture import cleanup
from tests.torture.accounts import PARENT_DOMAIN, Accounts, database_leader, sql
from tests.torture.lab import NODE_ENVIRONMENT, ROOT, Lab, LabError, wait_until

from . import outages
from .faults import FAULTS, owners

PROBES = pathlib.Path(__file__).with_name("probes.py").read_text(encoding="utf-8")
# The lead time covers postscreen's delay of a first contact.
LEAD_SECONDS, BASELINE_SECONDS, FAULT_SECONDS, TAIL_SECONDS = 5, 3, 12, 4
RECOVERY_SECONDS = 300


def parse_arguments():
    parser = argparse.ArgumentParser(prog="python -m tests.bench.failover", description=__doc__)
    parser.add_argument("faults", nargs="*", help=f"by default all: {' '.join(FAULTS)}")
    parser.add_argument("--runs", type=int, default=3)
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.faults if name not in FAULTS]:
        parser.error(f"found {' '.join(unknown)}, expected some of: {' '.join(FAULTS)}")
    if arguments.runs < 1:
        parser.error(f"--runs: found {arguments.runs}, expected at least 1")
    return arguments


def wait_for_recovery(lab, node, vip, vip_owners):
    def is_database_redundant():
        streaming = sql(leader, "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'").split()
        return all(other.name in streaming for other in lab.having("patroni") if other is not leader)

    node.run("systemctl", "is-system-running", "--wait", check=False, timeout=RECOVERY_SECONDS)
    settling.wait_until_settled(lab)
    leader = database_leader(lab)
    wait_until(is_database_redundant, RECOVERY_SECONDS, "all database replicas are streaming")
    wait_until(lambda: owners(lab, vip) == vip_owners, RECOVERY_SECONDS, f"{vip} is back on its load balancer")


def measure(lab, accounts, name):
    """{protocol: {period: (the longest gap, the failed attempts)}} of one run."""
    find_node, inject = FAULTS[name]
    vip = accounts.service["vips"][0]
    node, vip_owners = find_node(lab, vip), owners(lab, vip)
    account = next((one for one in accounts.all if lab.seats[one.seat][0] == node.name), accounts.all[0])
    command, pipe = [*lab.outside.enter(), "python3", "-c", PROBES], subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True, env=NODE_ENVIRONMENT) as probes:
        probes.stdin.write(accounts.settings(account))
        probes.stdin.flush()
        time.sleep(LEAD_SECONDS + BASELINE_SECONDS)
        broken = time.time()
        with inject(lab, node):
            time.sleep(FAULT_SECONDS)
            repaired = time.time()
        wait_for_recovery(lab, node, vip, vip_owners)
        time.sleep(TAIL_SECONDS)
        recovered = time.time()
        time.sleep(TAIL_SECONDS)
        output = probes.communicate()[0]
    if probes.returncode:
        raise LabError("the probes on `outside` ended without a result; their error is above")
    periods = {
        "before": (broken - BASELINE_SECONDS, broken - 1),
        "fault": (broken, repaired),
        "repair": (repaired, recovered),
    }
    results = {}
    for protocol, attempts in json.loads(output).items():
        gaps = {period: outages.longest_gap(attempts, *times) for period, times in periods.items()}
        if None in gaps.values():
            raise LabError(f"{name}: found no {protocol} session before the fault or after the recovery, expected both")
        results[protocol] = {
            period: (gap, outages.failures(attempts, *periods[period])) for period, gap in gaps.items()
        }
    return results


def describe(runs):
    """The worst of the runs, for each protocol and period."""
    return "; ".join(
        f"{protocol} "
        + ", ".join(
            f"{period} {max(run[protocol][period][0] for run in runs):.1f} s "
            f"({max(run[protocol][period][1] for run in runs)} failed)"
            for period in periods
        )
        for protocol, periods in runs[0].items()
    )


def execute(arguments):
    lab = Lab(ROOT / ".cache")
    if lab.two_sites or not {"lb1", "fw1"} <= lab.nodes.keys():
        raise LabError(f"lab {lab.name!r} has another layout, expected the lab of plain `make lab`")
    # The clean-up removes all domains below that one.
    if domains := sql(database_leader(lab), f"SELECT name FROM mail.domains WHERE name LIKE 'scale%.{PARENT_DOMAIN}'"):
        raise LabError(f"found {domains}, expected an idle lab; run `make scale STEPS=remove` first")
    accounts = Accounts(lab, 0)
    settling.wait_until_settled(lab)
    try:
        accounts.create()
        for name in arguments.faults or FAULTS:
            runs = []
            for number in range(arguments.runs):
                runs.append(measure(lab, accounts, name))
                print(f"  run {number + 1} of {arguments.runs}: {describe(runs[-1:])}", file=sys.stderr, flush=True)
            print(f"{name}: {describe(runs)}", flush=True)
    finally:
        cleanup.remove_accounts(lab)


def main():
    arguments = parse_arguments()
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        execute(arguments)
    except (LabError, KeyboardInterrupt) as error:
        print(f"Failed: {str(error) or 'interrupted'}.", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
