"""CPU time per operation: the running lab against one plain node, in turns. Run it inside lab/enter."""

import argparse
import json
import pathlib
import signal
import sys
import time
from typing import NamedTuple

from tests.torture.lab import ROOT, Lab, LabError

from . import cpu, report, sides

# For what follows the last message: syncs, the queue journal's bookkeeping, and processes that end.
TAIL_SECONDS = 4
IDLE_SECONDS = 20


class Workload(NamedTuple):
    """`operation` is a function of workloads.py."""

    operation: str
    count: int
    delivers: bool = True
    filtered: bool = False


WORKLOADS = {
    "delivery": Workload("deliver", 600),
    "delivery-mixed": Workload("deliver_mixed", 200),
    "submission": Workload("submit", 200),
    "login": Workload("log_in", 300, delivers=False),
    "imap-session": Workload("work", 15, delivers=False),
    "delivery-filtered": Workload("deliver", 300, filtered=True),
}


def parse_arguments():
    parser = argparse.ArgumentParser(prog="python -m tests.bench.cost", description=__doc__)
    parser.add_argument("workloads", nargs="*", help=f"by default all: {' '.join(WORKLOADS)}")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--json", type=pathlib.Path, default=ROOT / ".cache/bench.json", help="where the figures go")
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.workloads if name not in WORKLOADS]:
        parser.error(f"WORKLOADS: found {' '.join(unknown)}, expected some of: {' '.join(WORKLOADS)}")
    if arguments.rounds < 1:
        parser.error(f"ROUNDS: found {arguments.rounds}, expected at least 1")
    return arguments


def perform(side, workload, count):
    """Returns the seconds until the last message was on all its disks."""
    expected, began = side.stored() + side.copies * count * workload.delivers, time.monotonic()
    side.load(workload.operation, count)
    side.wait_for_files(expected)
    return time.monotonic() - began


def measure(side, workload, idle_cores):
    before = cpu.read(side.cgroups)
    seconds = perform(side, workload, workload.count)
    time.sleep(TAIL_SECONDS)
    usage = cpu.between(before, cpu.read(side.cgroups))
    return {"units": cpu.per_operation(usage, idle_cores, workload.count), "per_second": workload.count / seconds}


def play_round(lab, both, workloads):
    """:param both: the sides by name"""
    before = {name: cpu.read(side.cgroups) for name, side in both.items()}
    time.sleep(IDLE_SECONDS)
    idle = {name: cpu.per_second(cpu.between(before[name], cpu.read(side.cgroups))) for name, side in both.items()}
    results = {}
    for title, workload in workloads.items():
        if workload.filtered:
            switch_filter(lab, both["cluster"], True)
        results[title] = {name: measure(side, workload, idle[name]) for name, side in both.items()}
        totals = ", ".join(f"{name} {sum(one['units'].values()):.1f} ms" for name, one in results[title].items())
        print(f"  {title}: {totals}", file=sys.stderr, flush=True)
        if workload.filtered:
            switch_filter(lab, both["cluster"], False)
    return {"idle": idle["cluster"], "workloads": results}


def warm_up(side):
    """Creates the mailboxes, starts processes, and passes postscreen's test of a first contact."""
    perform(side, WORKLOADS["delivery"], 2 * sides.USERS)
    time.sleep(TAIL_SECONDS)


def switch_filter(lab, cluster, is_on):
    sides.set_spam_filter(lab, is_on)
    warm_up(cluster)


def execute(arguments):
    lab = Lab(ROOT / ".cache")
    if lab.two_sites:
        raise LabError(f"lab {lab.name!r} has two sites, expected one; use the lab of plain `make lab`")
    workloads = {name: WORKLOADS[name] for name in arguments.workloads or WORKLOADS}
    if not sides.has_spam_filter(lab):
        if any(WORKLOADS[name].filtered for name in arguments.workloads):
            raise LabError(f"lab {lab.name!r} has no spam filter, expected one; name other WORKLOADS")
        workloads = {name: workload for name, workload in workloads.items() if not workload.filtered}
    with sides.cluster(lab) as cluster, sides.plain(lab, cluster.site) as plain:
        switch_filter(lab, cluster, False)
        warm_up(plain)
        rounds = []
        for number in range(arguments.rounds):
            print(f"Round {number + 1} of {arguments.rounds}", file=sys.stderr, flush=True)
            rounds.append(play_round(lab, {"cluster": cluster, "plain": plain}, workloads))
    return report.summarize(rounds)


def main():
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        summary = execute(arguments)
    except (LabError, KeyboardInterrupt) as error:
        print(f"No result: {str(error) or 'interrupted'}.", file=sys.stderr)
        return 2
    arguments.json.write_text(json.dumps(summary, indent=1) + "\n", encoding="utf-8")
    print(f"{report.text(summary)}\n\nAs JSON: {arguments.json}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
