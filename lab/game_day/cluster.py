"""A lab with monitoring, as the person on call sees it: groups, health and pages."""

import json
import pathlib
import time
from collections.abc import Callable
from typing import Any

from tests.torture.lab import ROOT, Lab, LabError

Alert = dict[str, Any]
STATE = "/var/lib/game-day"  # on the nodes, so that it is removed with the lab
POLL_SECONDS = 3
RECOVERY_SECONDS = 300


def wait_while(problem: Callable[[], object], seconds: float) -> str:
    """The problem that remains at the deadline; empty as soon as there is none."""
    deadline = time.monotonic() + seconds
    while (found := problem()) and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
    return str(found or "")


class Cluster(Lab):
    """The lab that LAB names. Only its containers can be reached through this class."""

    def __init__(self) -> None:
        super().__init__(ROOT / ".cache/game-day")
        self.output.mkdir(parents=True, exist_ok=True)
        files = [
            file for node in self.nodes.values() for file in node.layer.glob("etc/ha-mail/monitoring/verdict.json")
        ]
        self._members = json.loads(files[0].read_bytes())["nodes"] if files else {}
        balancers = set(self.group("loadbalancers"))
        if len(balancers) < 2 or balancers & set(self.group("mailservers")):
            raise LabError(f"lab {self.name!r} lacks monitoring or separate load balancers; use plain `make lab`")
        if not self.outside.pid:
            raise LabError(f"{self.outside.container} is off, expected a running lab; run `make lab`")
        self.state = pathlib.Path(f"/proc/{self.outside.pid}/root{STATE}")

    def group(self, name: str) -> list[str]:
        """The hosts of an inventory group."""
        return sorted(host for host, member in self._members.items() if name in member["groups"])

    def refresh(self) -> None:
        """Notice nodes that the player has powered on or off."""
        for node in self.nodes.values():
            node.inspect()

    def pages(self, since: float, status: str = "firing", /, **labels: str) -> list[Alert]:
        """The notifications of level page that the receiver got."""
        lines = self.outside.run("cat", "/var/log/alerts.jsonl").split("\n")[:-1]  # the rest is still being written
        wanted = {"severity": "page", **labels}.items()
        return [
            alert
            for alert in map(json.loads, lines)
            if alert["received"] > since and alert["status"] == status and wanted <= alert["labels"].items()
        ]

    def await_page(self, since: float, seconds: float, status: str = "firing", /, **labels: str) -> Alert:
        """The first matching notification."""
        if wait_while(lambda: not self.pages(since, status, **labels), seconds):
            found = [page["labels"] for page in self.pages(since, status)]
            raise LabError(
                f"after {time.time() - since:.0f} s the receiver has the {status} pages {found}, expected {labels}. "
                f"Run mail.ha.check_alerts.\n{self.problem()}"
            )
        return self.pages(since, status, **labels)[0]

    def _amtool(self, *arguments: str) -> list[Alert]:
        answers = [self.nodes[name].run("amtool", *arguments, "--output=json") for name in self.group("monitors")]
        return [entry for answer in answers for entry in json.loads(answer) or []]

    def open_pages(self, **labels: str) -> list[dict[str, str]]:
        """The labels of the pages that are open on any monitor, acknowledged or not."""
        alerts = self._amtool("alert", "query", "--active", "--silenced", "--inhibited", "severity=page")
        return [alert["labels"] for alert in alerts if labels.items() <= alert["labels"].items()]

    def silences(self) -> list[str]:
        """The IDs of the acknowledgements of pages."""
        return sorted({silence["id"] for silence in self._amtool("silence", "query", 'severity=~"page|resolved"')})

    def run_playbook(self, name: str, **variables: object) -> None:
        """Run a playbook against the lab; its output is shown only if it fails."""
        if self.playbook(name, **variables).wait():
            log = self.output / "playbooks.log"
            raise LabError(f"{name}.yml failed; see {log}:\n{log.read_text()[-1500:]}")

    def problem(self) -> str:
        """Why the lab is not healthy; empty if it is fully redundant and no page is open."""
        if off := [name for name, node in self.nodes.items() if not node.pid]:
            return f"Powered off: {', '.join(off)}"
        try:
            if pages := self.open_pages():
                return f"Open pages: {', '.join(sorted({page['alertname'] for page in pages}))}"
        except LabError as error:
            return str(error)
        return self.verdict()

    def verdict(self) -> str:
        """A monitor's screen of the health check; empty if the cluster is fully redundant."""
        script = 'screen=$(/usr/local/lib/ha-mail/cluster-verdict status 2>&1) || echo "$screen"'
        return self.nodes[self.group("monitors")[-1]].run("sh", "-c", script)

    def require_ready(self, seconds: float) -> None:
        """Refuse a lab that is unhealthy, or in which a page would not arrive."""

        def obstacle() -> str:
            if problem := self.problem():
                return problem
            if self.silences():
                return "Pages are silenced. Run `lab/enter ansible-playbook mail.ha.acknowledge -e minutes=0`."
            return self.outside.failure_of("systemctl", "status", "--lines=0", "alert-receiver")

        if found := wait_while(obstacle, seconds):
            raise LabError(f"expected a healthy lab; repair it, or run `make lab`. Nothing was changed.\n{found}")
