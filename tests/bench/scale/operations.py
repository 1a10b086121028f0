"""Steps that lose a node or run a playbook."""

import collections
import contextlib
import pathlib
import re
import time

from tests.bench.settling import WAIT_SECONDS, wait_until_redundant, wait_until_settled
from tests.torture import seats
from tests.torture.lab import ROOT, LabError, run, wait_until

from . import traffic
from .site import ORDINARY, ask

# The watched account has no client in IDLE.
WATCHED, FIRST_IDLE = ORDINARY, ORDINARY + 1
# By then TCP keepalive has ended the last session of a lost node.
KEEPALIVE_SECONDS = 20
UPGRADED_PACKAGE = "libssl3t64"


def play(site, name, **variables):
    """The seconds of a playbook that has to succeed."""
    began = time.monotonic()
    with site.lab.playbook(name, **variables) as process:
        try:
            process.wait()
        finally:
            process.terminate()
    if process.returncode:
        raise LabError(f"{name}.yml ended with exit code {process.returncode}; see {site.lab.output}/playbooks.log")
    return round(time.monotonic() - began)


def _wait_for_clients(site, clients):
    wait_until(lambda: ask(clients)["idle"] == site.idle_clients, WAIT_SECONDS, "all clients are in IDLE")


def _session_megabytes(site):
    """The proportional set size of Dovecot on all mail servers."""
    total = 0
    for node in site.lab.mailservers:
        [group] = node.cgroup.rglob("dovecot.service")
        for pid in (group / "cgroup.procs").read_text().split():
            try:
                total += int(re.search(r"Pss: +(\d+)", pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text())[1])
            except (OSError, TypeError):
                continue  # the process has ended
    return total / 1024


@contextlib.contextmanager
def _power_cut(site, node):
    """Yields when the node was lost, and the seconds until a new session had opened the watched mailbox.

    The node is frozen, and killed only afterwards: real survivors lose no CPU time to the end of its processes.
    """
    try:
        with site.client("watch", WATCHED) as watcher:
            wait_until(lambda: len(ask(watcher)) > 10, 60, "the watched mailbox can be opened")
            cut = time.time()
            node.freeze(True)
            node.run("ip", "link", "set", node.interface, "down")
            gone = time.time()
            wait_until(lambda: any(began > gone for began, _ended in ask(watcher)), 300, "the mailbox opens again")
            opened = min(ended for began, ended in ask(watcher) if began > gone)
        yield cut, round(opened - cut, 1)
    finally:
        node.kill()


def _return_after_mail(site, node):
    """Sends some mail, and starts the node, which is off."""
    results = {}

    def boot():
        began = time.monotonic()
        node.start()
        wait_until_redundant(site.lab)
        results["redundant_seconds"] = round(time.monotonic() - began)

    traffic.send(site, "steady", traffic.USERS, recover=boot)
    return results


def restart(site):
    """A mail server hands its seats over and shuts down, misses some mail, and boots again."""
    wait_until_settled(site.lab)
    node = site.holders(WATCHED)[0]
    try:
        node.run("systemctl", "stop", "keepalived")
        run("podman", "stop", "--time", "120", node.container, timeout=180)
        node.pid = 0
        run("podman", "container", "cleanup", node.container)
        results = _return_after_mail(site, node)
    finally:
        node.start()
    wait_until_settled(site.lab)
    site.require_equal_copies()
    return results


def _failback_closures(promotions):
    """From the end of a seat's sessions until it is served again; a handover that was given up counts too."""
    if not promotions:
        raise LabError("found no promotion in the logs since the boot, expected the failback")
    closed = collections.defaultdict(list)
    for one in sorted(promotions, key=lambda one: one["seat"]):
        # None: the log of the former primary does not say when it closed the seat.
        closed[one["seat"]].append(round(one["time"] - one["closed"], 1) if one["closed"] < one["time"] else None)
    return {"failback_closed_seconds": dict(closed)}


def failover(site):
    """A mail server loses power under clients in IDLE, misses some mail, and boots again."""
    wait_until_settled(site.lab)
    node, empty, results = site.holders(WATCHED)[0], _session_megabytes(site), {}
    with site.client("idle", FIRST_IDLE, site.idle_clients) as clients:
        _wait_for_clients(site, clients)
        results["session_megabytes"] = round((_session_megabytes(site) - empty) / site.idle_clients, 1)
        try:
            with _power_cut(site, node) as (lost, results["closed_seconds"]):
                time.sleep(max(0, lost + KEEPALIVE_SECONDS - time.time()))
                _wait_for_clients(site, clients)
                results |= {"sessions_lost": ask(clients)["lost"], "reconnected_seconds": round(time.time() - lost)}
            log = seats.SeatLog(site.lab)
            results |= _return_after_mail(site, node)
        finally:
            node.start()
        wait_until_settled(site.lab)
        results |= _failback_closures(log.new_promotions())
    site.require_equal_copies()
    return results


def check_health(site):
    wait_until_settled(site.lab)
    return {"seconds": play(site, "check-health")}


def back_up(site):
    return {"first_seconds": play(site, "backup"), "next_seconds": play(site, "backup")}


def prove_restore(site):
    return {"seconds": play(site, "prove-restore")}


def rebuild(site):
    """Of the replica of the large mailbox."""
    wait_until_settled(site.lab)
    node = site.holders(0)[1]
    run("podman", "rm", "--force", "--time", "0", node.container, timeout=WAIT_SECONDS)
    play(site, "lab-up", lab_only=node.name)
    seconds = play(site, "rebuild-node", node=node.name)
    node.inspect()
    wait_until_settled(site.lab)
    site.require_equal_copies()
    return {"seconds": seconds}


def _dovecot_pid(node):
    return node.run("systemctl", "show", "--value", "--property=MainPID", "dovecot")


def upgrade(site):
    """Each mail server gets a package for which all its daemons are restarted."""
    wait_until_settled(site.lab)
    script = (ROOT / "tests/newer-packages").read_text(encoding="utf-8")
    try:
        for node in site.lab.mailservers:
            node.run("bash", "-c", script, "newer-packages", UPGRADED_PACKAGE)
        before = list(map(_dovecot_pid, site.lab.mailservers))
        seconds = play(site, "upgrade", only=",".join(node.name for node in site.lab.mailservers))
    finally:
        for node in site.lab.mailservers:
            node.inspect()
            node.run("bash", "-c", script, "newer-packages", "--remove", check=False)
    if set(enumerate(before)) & set(enumerate(map(_dovecot_pid, site.lab.mailservers))):
        raise LabError("found a Dovecot that the upgrade has not restarted, expected none")
    site.require_equal_copies()
    return {"seconds": seconds}
