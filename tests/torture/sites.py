"""The sites of the layout two-sites: their nodes' modes, the commands that change them, and their links."""

import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import subprocess
import threading
import time
from collections.abc import Callable

from . import site_rules
from .exceptions import Record
from .lab import ROOT, Lab, LabError, Node, in_parallel, run, wait_until
from .report import clock

SITE = "/usr/local/lib/ha-mail/site"
STATE = "run/ha-mail-site/state.json"
STATUS_PORT = 10104
COMMAND_SECONDS = 600
MODE_SECONDS = 120
# A passive site that has just booted is closed until it has been confirmed.
CONFIRM_SECONDS = 30
SAMPLE_SECONDS = 0.1


def wait_while(problem: Callable[[], str], seconds: float) -> None:
    """Poll until there is no problem; at the deadline, raise the one that remains."""
    deadline = time.monotonic() + seconds
    while found := problem():
        if time.monotonic() > deadline:
            raise LabError(f"after {seconds:.0f} s: {found}")
        time.sleep(0.5)


def on_control_node(*command: str) -> str:
    """Standard output of a tool of this checkout. Unlike a node's commands it needs the environment of lab/enter."""
    result = subprocess.run(
        command,
        cwd=ROOT,
        env=os.environ | {"ANSIBLE_FORCE_COLOR": "0"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
        start_new_session=True,
    )
    if result.returncode:
        raise LabError(f"{' '.join(command)}: exit code {result.returncode}: {(result.stdout + result.stderr)[-1500:]}")
    return result.stdout


def read_state(node: Node) -> Record:
    """What a node's agent last wrote. It is read without a process, so it is cheap and works on a frozen node."""
    state = {"node": node.name, "mode": "starting" if node.pid else "off", "standby": False}
    with contextlib.suppress(OSError, ValueError):
        written = json.loads(pathlib.Path(f"/proc/{node.pid}/root/{STATE}").read_bytes())
        state.update(
            mode=site_rules.mode_of(written, time.clock_gettime(time.CLOCK_BOOTTIME)), standby=written["standby"]
        )
    return state


@dataclasses.dataclass
class Site:
    """In this layout each node is a load balancer, a mail server and a database."""

    name: str
    nodes: list[Node]
    addresses: list[str]

    def states(self) -> list[Record]:
        """Of its nodes: node, mode and standby."""
        return [read_state(node) for node in self.nodes]

    def modes(self) -> set[str]:
        """The modes that its nodes have."""
        return {state["mode"] for state in self.states()}

    def other_than(self, mode: str) -> str:
        """The nodes' modes as a complaint, unless all have this one."""
        states = self.states()
        if all(state["mode"] == mode for state in states):
            return ""
        return f"found {site_rules.describe({self.name: states})}, expected all {mode}"

    def wait_for(self, mode: str, seconds: float = MODE_SECONDS) -> None:
        """Wait until all its nodes have a mode."""
        wait_while(lambda: self.other_than(mode), seconds)

    def keep(self, mode: str, seconds: float) -> None:
        """Check that all its nodes keep a mode for so long."""
        began = time.monotonic()
        while (elapsed := time.monotonic() - began) < seconds:
            if problem := self.other_than(mode):
                raise LabError(f"{problem} for {seconds:.0f} s; this was after {elapsed:.1f} s")
            time.sleep(SAMPLE_SECONDS)


class Sites:
    """The sites as the inventory has them. Ordinary faults hit `home`, and `make lab` leaves it active."""

    def __init__(self, lab: Lab) -> None:
        answer = on_control_node("ansible", "outside", "-m", "ansible.builtin.debug", "-a", "var=mail_sites")
        entries = json.JSONDecoder().raw_decode(answer.partition("=> ")[2])[0]["mail_sites"]
        if not isinstance(entries, list) or len(entries) != 2:
            raise LabError(
                f"lab {lab.name!r} has two sites and the inventory has none, expected both in mail_sites; "
                "set LAYOUT=two-sites, and not SITES"
            )
        self.lab = lab
        self.by_name = {
            entry["name"]: Site(
                entry["name"], [lab.nodes[name] for name in entry["mailservers"]], entry["client_addresses"]
            )
            for entry in entries
        }
        self.nodes = [node for site in self.by_name.values() for node in site.nodes]
        self.addresses = [address for site in self.by_name.values() for address in site.addresses]
        self.home = next(site for site in self.by_name.values() if lab.at_home(site.nodes))
        # Set from a wrong --confirmed until the old site has closed.
        self.both_may_be_active = False
        self._sampler: threading.Thread | None = None
        self._stopping = threading.Event()

    def other(self, site: Site) -> Site:
        """The site that is not this one."""
        return next(other for other in self.by_name.values() if other is not site)

    def holders(self, seat: str) -> list[str]:
        """The nodes of both sites that have the mailboxes of a seat."""
        return [name for site in self.by_name.values() for name in site.nodes[0].replicator_settings()["seats"][seat]]

    def states(self) -> dict[str, list[Record]]:
        """Of all nodes, by site."""
        return {name: site.states() for name, site in self.by_name.items()}

    def active(self) -> Site:
        """The active site, as soon as exactly one has active nodes."""
        found: list[Site] = []

        def problem() -> str:
            found[:] = [site for site in self.by_name.values() if "active" in site.modes()]
            return "" if len(found) == 1 else f"found {site_rules.describe(self.states())}, expected one active site"

        wait_while(problem, MODE_SECONDS)
        return found[0]

    def statuses(self) -> list[Record]:
        """The status of each agent that answers."""
        return [answer for answer in in_parallel(lambda node: node.status(STATUS_PORT), self.nodes) if answer]

    def record(self) -> Record:
        """The status with the latest record, once all agents answer."""
        statuses: list[Record] = []

        def all_answer() -> bool:
            statuses[:] = self.statuses()
            return len(statuses) == len(self.nodes) and any(status["active"] for status in statuses)

        wait_until(all_answer, MODE_SECONDS, f"`{SITE} status --json` answers on all nodes, with an active site")
        return site_rules.newest(statuses)

    @functools.cached_property
    def witnessed(self) -> bool:
        """Whether there is a witness."""
        return self.record()["quorum"] is not None

    def command(self, at: Site, *arguments: str, kill_after: float = 0) -> bool:
        """Run the program `site` on a site's first node.

        :param kill_after: seconds after which it gets SIGKILL
        :returns: False if it was killed so
        :raises LabError: it has failed
        """
        node, began, seconds = at.nodes[0], time.time(), kill_after or COMMAND_SECONDS
        limit = ("timeout", "--foreground", "--signal=KILL", str(seconds))
        result = run(*node.enter(), *limit, SITE, *arguments, timeout=seconds + 30, check=False)
        summary = f"`site {' '.join(arguments)}` on {node.name}: exit code {result.returncode}"
        summary += f" after {time.time() - began:.1f} s"
        self._log(began, f"{summary}\n{result.stdout}{result.stderr}")
        if kill_after and result.returncode in (124, 137):
            return False
        if result.returncode:
            raise LabError(f"{summary}, expected 0: {(result.stdout + result.stderr).strip()[-1000:]}")
        return True

    def switch(self, to: Site, *options: str) -> None:
        """Make a site the active one."""
        self.command(to, "switch", to.name, *options)
        to.wait_for("active")

    def rejoin(self, site: Site) -> None:
        """Make a site the standby."""
        self.command(self.other(site), "rejoin", site.name)

    def link(self, action: str, *which: str) -> None:
        """Cut or restore the line between the sites, or with "witness" the links to the witness."""
        on_control_node(str(ROOT / "lab/site-link"), action, *which)

    def wait_until_paired(self, seconds: float) -> None:
        """Wait until one site is active and the other its passive standby."""
        wait_while(lambda: site_rules.unpaired(self.states()), seconds)

    def wait_until_current(self, seconds: float) -> None:
        """Wait until the passive site is ready for a planned switch."""
        self.wait_until_paired(seconds)
        wait_while(lambda: site_rules.lagging(self.record()), seconds)

    def rejoin_if_needed(self) -> None:
        """Rejoin the site that is not active, unless it is the standby."""
        active = self.active()
        active.wait_for("active")
        if any(state["standby"] for state in active.states()):
            with contextlib.suppress(LabError):
                self.wait_until_paired(CONFIRM_SECONDS)
                return
        self.rejoin(self.other(active))

    def put_in_order(self) -> None:
        """From any state in which all nodes run: restore the links, end a switch, and rejoin."""
        self.link("restore")
        self.link("restore", "witness")
        record = self.record()
        if record["phase"] != "ACTIVE":
            self.switch(self.by_name[record["active"]])
        self.rejoin_if_needed()
        self.both_may_be_active = False

    def return_home(self) -> None:
        """Leave the home site active."""
        if self.active() is not self.home:
            self.wait_until_current(MODE_SECONDS)
            self.switch(self.home)
            self.rejoin(self.other(self.home))

    def _log(self, moment: float, text: str) -> None:
        with open(self.lab.output / "sites.log", "a", encoding="utf-8") as file:
            file.write(f"{clock(moment)} {text.rstrip()}\n")

    def _sample(self, complain: Callable[[str], None]) -> None:
        logged, was_split = "", False
        while not self._stopping.wait(SAMPLE_SECONDS):
            excused, first, second = self.both_may_be_active, self.states(), self.states()
            if (text := site_rules.describe(second)) != logged:
                self._log(time.time(), logged := text)
            is_split = site_rules.both_active(first, second) and not (excused or self.both_may_be_active)
            if is_split and not was_split:
                complain(f"found both sites active at once ({text}), expected at most one")
            was_split = is_split

    def start_sampling(self, complain: Callable[[str], None]) -> None:
        """Log each change of a mode, and complain whenever both sites become active at once."""

        def sample() -> None:
            try:
                self._sample(complain)
            except Exception as error:
                complain(f"the sampling of the modes has ended with {error!r}, expected it to last for the whole run")

        self._sampler = threading.Thread(target=sample, daemon=True)
        self._sampler.start()

    def stop_sampling(self) -> None:
        """End it, if it was started."""
        self._stopping.set()
        if self._sampler:
            self._sampler.join()
