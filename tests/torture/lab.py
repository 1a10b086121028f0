"""The nodes of a running lab, as seen from the control host (inside lab/enter)."""

import concurrent.futures
import contextlib
import ctypes
import functools
import http.client
import json
import os
import pathlib
import subprocess
import time
from collections.abc import Callable, Iterable
from typing import Any, TypeVar

ROOT = pathlib.Path(__file__).resolve().parents[2]
REPLICATOR = "/usr/local/lib/ha-mail/replicator"
NODE_ENVIRONMENT = {"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"}
PROGRAMS = "/var/tmp/torture"
# A node of the cluster has the first, and a host that only monitors it or has its archive one of the others.
MEMBER_FILES = ("usr/local/lib/ha-mail/maintenance", "etc/ha-mail/node-monitor.json", "etc/ha-mail/archive")

Item = TypeVar("Item")
Result = TypeVar("Result")


class LabError(Exception):
    """A step of the harness failed."""


def checkout() -> pathlib.Path:
    """The one whose playbooks a run uses."""
    return pathlib.Path(os.environ.get("TORTURE_PLAYBOOKS", ROOT))


def run(*command: str, stdin: str = "", timeout: float = 120, check: bool = True) -> subprocess.CompletedProcess[str]:
    """Run a command in its own session, so that Ctrl-C does not stop it halfway."""
    try:
        result = subprocess.run(
            command,
            input=stdin,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=timeout,
            check=False,
            start_new_session=True,
            env=NODE_ENVIRONMENT,
        )
    except subprocess.TimeoutExpired:
        result = subprocess.CompletedProcess(command, 124, "", f"no answer within {timeout} s")
    if check and result.returncode:
        output = (result.stdout + result.stderr)[-1500:]
        raise LabError(f"{' '.join(command)[:300]}: exit code {result.returncode}: {output}")
    return result


def in_parallel(function: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    """The results of a function for all items; all calls end before an error is raised."""
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        futures = [pool.submit(function, item) for item in items]
    return [future.result() for future in futures]


def wait_until(condition: Callable[[], object], seconds: float, what: str) -> None:
    """Poll a condition until a deadline."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise LabError(f"not within {seconds:.0f} s: {what}")
        time.sleep(0.5)


class Node:
    """A container. Commands enter its namespaces but not its control group, so they also work while it is frozen."""

    def __init__(self, lab: str, name: str) -> None:
        self.name, self.container = name, f"{lab}-{name}"
        self.inspect()

    def inspect(self) -> None:
        """Read what changes with each start."""
        facts = json.loads(run("podman", "inspect", self.container).stdout)[0]
        self.pid: int = facts["State"]["Pid"]
        self.cgroup = pathlib.Path("/sys/fs/cgroup" + facts["State"].get("CgroupPath", "/none"))
        self.layer = pathlib.Path(facts["GraphDriver"]["Data"]["UpperDir"])

    @functools.cached_property
    def interface(self) -> str:
        """The interface of the service network."""
        return "hamail0" if (self.layer / "etc/ha-mail/overlay").exists() else "dmz0"

    def replicator_settings(self) -> dict[str, Any]:
        """Of a mailserver, also while it is off."""
        return json.loads((self.layer / "etc/ha-mail/replicator.json").read_text())

    def links(self) -> list[str]:
        """All interfaces that lead to other machines, except the one of the management network."""
        return [
            link["ifname"]
            for link in json.loads(self.run("ip", "-json", "link", "show", "type", "veth"))
            if link["ifname"] != "eth0"
        ]

    def enter(self) -> list[str]:
        """What precedes a command that is to run on this node."""
        if not self.pid:
            raise LabError(f"{self.name} is off, expected it to run")
        return ["nsenter", f"--target={self.pid}", "--mount", "--uts", "--ipc", "--net", "--pid", "--"]

    def run(self, *command: str, stdin: str = "", timeout: float = 120, check: bool = True) -> str:
        """Standard output of a command."""
        return run(
            *self.enter(), "timeout", str(timeout), *command, stdin=stdin, timeout=timeout + 5, check=check
        ).stdout

    def failure_of(self, *command: str, timeout: float = 120) -> str:
        """What a command says if it fails; empty if it succeeds."""
        result = run(*self.enter(), "timeout", str(timeout), *command, timeout=timeout + 5, check=False)
        output = (result.stdout + result.stderr).strip()[-1000:]
        return f"{self.name}: {output or f'exit code {result.returncode}'}" if result.returncode else ""

    def status(self, port: int) -> dict[str, Any] | None:
        """What a daemon reports on the node's loopback interface; None without an answer.

        Starting its command for each poll would take CPU time from the recovery that is being measured.
        """

        def ask() -> dict[str, Any] | None:
            with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                with open(f"/proc/{self.pid}/ns/net", "rb") as namespace:
                    if ctypes.CDLL(None).setns(namespace.fileno(), 0):
                        raise LabError(f"cannot enter the network of {self.name}; run this as root, inside lab/enter")
                with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=5)) as connection:
                    connection.request("GET", "/")
                    return dict(json.load(connection.getresponse()))
            return None

        # A thread of its own, because it stays in that namespace.
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            return pool.submit(ask).result()

    def program(self, name: str) -> list[str]:
        """The command for a module of this package, after `install_programs`."""
        return ["env", "-C", PROGRAMS, "python3", "-B", "-m", f"torture.{name}"]

    def install_programs(self) -> None:
        """Copy this package to the node."""
        sources = {file.name: file.read_text(encoding="utf-8") for file in pathlib.Path(__file__).parent.glob("*.py")}
        self.run("mkdir", "-p", f"{PROGRAMS}/torture")
        self.run(
            "env",
            "-C",
            f"{PROGRAMS}/torture",
            "python3",
            "-c",
            "import json, pathlib, sys\n"
            "for name, text in json.load(sys.stdin).items(): pathlib.Path(name).write_text(text)",
            stdin=json.dumps(sources),
        )

    def freeze(self, frozen: bool) -> None:
        """Stop or resume all processes of the node."""
        if self.pid and self.cgroup.name.startswith("libpod-"):
            (self.cgroup / "cgroup.freeze").write_text(str(int(frozen)))
            wait_until(
                lambda: f"frozen {int(frozen)}" in (self.cgroup / "cgroup.events").read_text(),
                30,
                f"{self.name} is {'frozen' if frozen else 'thawed'}",
            )
        elif self.pid:
            raise LabError(f"{self.name} has the control group {self.cgroup}, expected one made by podman")

    def kill(self) -> None:
        """End the node without a closing packet."""
        self.run("sh", "-c", "; ".join(f"ip link set {link} down" for link in [*self.links(), "eth0"]))
        # On saturated CPUs it reports a timeout after 5 s, although the node ends.
        run("podman", "kill", "--signal", "KILL", self.container, check=False)
        self.pid = 0
        # `wait` also fails if the exit code is not recorded yet, as after a node with a thousand processes.
        if run("podman", "wait", self.container, check=False).returncode:
            state = ("podman", "inspect", "--format", "{{.State.Running}}", self.container)
            wait_until(lambda: run(*state).stdout.strip() == "false", 60, f"{self.name} has ended")
        # Without this, a node that starts soon gets its interfaces as they were left: down.
        run("podman", "container", "cleanup", self.container)

    def start(self) -> None:
        """Start the node if it is off, and wait until its disks are mounted."""
        if not self.pid:
            run("podman", "start", self.container)
            self.inspect()
            wait_until(lambda: not self.failure_of("systemctl", "is-active", "basic.target"), 120, f"{self.name} boots")


def _holders(settings: dict[str, Any]) -> set[str]:
    return {name for holders in settings["seats"].values() for name in holders}


class Lab:
    """The lab that LAB names."""

    def __init__(self, output: pathlib.Path) -> None:
        self.name, self.output = os.environ.get("LAB", "lab"), output
        containers = run(
            "podman", "ps", "--all", "--format", "{{.Names}}", "--filter", f"label=ha-mail-lab={self.name}"
        ).stdout.split()
        names = sorted(container.removeprefix(f"{self.name}-") for container in containers)
        if "outside" not in names:
            raise LabError(f"found no lab {self.name!r} with a node `outside`; run `make lab` first")
        self.nodes = dict(zip(names, in_parallel(lambda name: Node(self.name, name), names), strict=True))
        self.outside = self.nodes["outside"]
        self.mailservers = [
            node for node in self.nodes.values() if (node.layer / "etc/ha-mail/replicator.json").exists()
        ]
        if len(self.mailservers) < 2:
            raise LabError(f"lab {self.name!r} has no replicated mail store; use one made by plain `make lab`")
        self.two_sites = any((node.layer / "etc/ha-mail/site.json").exists() for node in self.mailservers)
        # Of two sites, the larger one.
        settings = max((node.replicator_settings() for node in self.mailservers), key=lambda one: len(_holders(one)))
        self._holders = _holders(settings)
        self.seats: dict[str, list[str]] = settings["seats"]
        self.further: dict[str, list[str]] = settings["further"]
        self.began = time.time()

    def at_home(self, nodes: Iterable[Node]) -> list[Node]:
        """Those that ordinary faults may hit: of two sites only the one of `seats`, because it can lose a node."""
        return [node for node in nodes if not self.two_sites or node.name in self._holders]

    def having(self, unit: str) -> list[Node]:
        """The nodes on which a service is enabled; firewalls and `outside` are no part of the experiment."""
        return [
            node
            for node in self.nodes.values()
            if any((node.layer / path).exists() for path in MEMBER_FILES)
            and (node.layer / f"etc/systemd/system/multi-user.target.wants/{unit}.service").is_symlink()
        ]

    def wait_for_replays(self, seconds: float) -> None:
        """Wait until no queue journal has an open request."""
        status = ("/usr/local/lib/ha-mail/queue-journal", "status", "--json")
        wait_until(
            lambda: all('"requests": []' in node.run(*status, check=False) for node in self.mailservers),
            seconds,
            "the queue journals have finished their replays",
        )

    def save_log(self, node: Node) -> None:
        """Append the journal of this boot to the run's output; a node keeps it in memory only."""
        log = node.run("journalctl", "--utc", "--output=short-precise", f"--since=@{int(self.began)}", check=False)
        with open(self.output / f"{node.name}.log", "a", encoding="utf-8") as file:
            file.write(log)

    def playbook(self, name: str, **variables: object) -> subprocess.Popen[bytes]:
        """Start a playbook of the checkout that TORTURE_PLAYBOOKS names, by default this one."""
        with open(self.output / "playbooks.log", "ab") as log:
            return subprocess.Popen(
                [checkout() / "lab/enter", "ansible-playbook", f"playbooks/{name}.yml", "-e", json.dumps(variables)],
                cwd=checkout(),
                env=os.environ | {"FAST": "1"},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
