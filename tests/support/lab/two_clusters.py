"""The lab two-clusters: two sites with Internet mail, each of two mail servers and a third database."""

from __future__ import annotations

import contextlib
import functools
import json
import pathlib
import tempfile
from collections.abc import Iterator

from tests.torture.lab import Lab, Node, in_parallel
from tests.torture.sites import Site, Sites

from .. import ROOT
from ..mail import PASSWORD, new_mark
from ..waiting import wait_for
from . import internet
from .cluster import REJOIN_SECONDS, wait_for_health
from .forwards import ALIAS, SERVICE_NAME, TARGET
from .two_sites import run

MX_NAMES = {"site_a": "mx-a.ha.test", "site_b": "mx-b.ha.test"}
DATABASE_ONLY = {"site_a": "mail3", "site_b": "far3"}
HOSTS = {"site_a": "hosts.yml", "site_b": "site_b/hosts.yml"}
# Has the changes of the modes, and the journals that a node loses with its power.
OUTPUT = ROOT / ".cache/two-clusters"
SETTLE_SECONDS = 120
PSQL = ("psql", "-At", "host=/run/postgresql user=postgres dbname=mail", "-c")


@functools.cache
def dns_records(site: str) -> list[dict[str, str]]:
    """What mail.ha.show_dns prints with the inventory of a site."""
    with tempfile.TemporaryDirectory() as directory:
        path = pathlib.Path(directory, "records.json")
        run(f"{site} mail.ha.show_dns -e show_dns_format=json -e show_dns_file={path}")
        return list(json.loads(path.read_bytes())["records"])


def publish_dns(active: Site) -> None:
    """As an operator has to: the records of both inventories, and the service's name at the active site."""
    records = [
        record
        for site in MX_NAMES
        for record in dns_records(site)
        if (record["name"], record["type"]) != (SERVICE_NAME, "A")
    ]
    internet.publish_site(records + [{"name": SERVICE_NAME, "type": "A", "value": one} for one in active.addresses])


class Clusters(Sites):
    """Both sites, operated through the playbooks."""

    def __init__(self) -> None:
        OUTPUT.mkdir(parents=True, exist_ok=True)
        super().__init__(Lab(OUTPUT))
        self.site_a, self.site_b = self.by_name["site_a"], self.by_name["site_b"]
        self.mailservers = {name: list(site.nodes) for name, site in self.by_name.items()}
        for name, site in self.by_name.items():
            site.nodes.append(self.lab.nodes[DATABASE_ONLY[name]])
        self.nodes = self.site_a.nodes + self.site_b.nodes

    def wait_until_healthy(self, *sites: Site) -> None:
        """Their addresses then fail back."""
        for site in sites:
            hosts = f"tests/layouts/two-clusters/{HOSTS[site.name]}"
            wait_for_health(2 * REJOIN_SECONDS, "-i", "inventories/lab/shared.yml", "-i", hosts)

    def switch_as_planned(self, to: Site) -> None:
        """Switch, which also rejoins the old site, and move the service's name."""
        command = f"{self.other(to).name} mail.ha.switch_site -e to={to.name}"
        try:
            output = run(command)
        except AssertionError as refusal:
            # On saturated CPUs a health check can time out, or a copy lag. An operator would try again too.
            if "Nothing was changed" not in str(refusal):
                raise
            print(f"\nThe first switch was refused: {refusal}")
            output = run(command)
        assert "nothing is lost" in output, output[-4000:]
        publish_dns(to)
        to.wait_for("active")
        self.wait_until_paired(SETTLE_SECONDS)

    def start_from(self, active: Site) -> None:
        """Make one site active and the other its standby, whatever an earlier test has left."""
        in_parallel(Node.start, self.nodes)
        for site in (self.site_a, self.site_b):
            wait_for(functools.partial(self.has_database, site), SETTLE_SECONDS, f"a database at {site.name}")
        self.rejoin_if_needed()
        self.wait_until_current(SETTLE_SECONDS)
        if self.active() is active:
            publish_dns(active)
        else:
            self.switch_as_planned(active)
            # A ledger starts only if all addresses answer, and a power cut needs a site that can lose a node.
            self.wait_until_healthy(self.other(active), active)

    def _directories(self, site: Site) -> dict[Node, dict[str, object]]:
        statuses = {status["node"]: status for status in self.statuses()}
        return {node: statuses[node.name]["directory"] for node in site.nodes if node.name in statuses}

    def has_database(self, site: Site) -> bool:
        """Whether PostgreSQL runs on all its nodes."""
        return sum("primary" in report for report in self._directories(site).values()) == len(site.nodes)

    def leader(self, site: Site) -> Node:
        """The node with the site's writable database, as soon as there is one."""
        return wait_for(
            lambda: next((node for node, report in self._directories(site).items() if report.get("primary")), None),
            SETTLE_SECONDS,
            f"a database leader at {site.name}",
        )

    def cut_power(self, nodes: list[Node]) -> None:
        """They are frozen first, so that all stop at the same moment."""
        in_parallel(lambda node: node.freeze(True), nodes)
        in_parallel(Node.kill, nodes)

    def write_directory(self, statements: str) -> None:
        """Returns when the active site has acknowledged them."""
        self.leader(self.active()).run(*PSQL, statements)

    def add_alias(self, address: str, destination: str) -> None:
        """At the active site."""
        self.write_directory(
            f"INSERT INTO mail.aliases (address) VALUES ('{address}'); "
            f"INSERT INTO mail.alias_destinations VALUES ('{address}', '{destination}')"
        )

    def wait_for_alias(self, address: str) -> None:
        """Until the database of each running node of both sites has it."""
        query = (*PSQL, f"SELECT 1 FROM mail.aliases WHERE address = '{address}'")

        def lacking() -> list[str]:
            return [node.name for node in self.nodes if node.pid and node.run(*query, check=False).strip() != "1"]

        wait_for(lambda: not lacking(), SETTLE_SECONDS, lambda: f"{address} is missing on {lacking()}", interval=2)

    @contextlib.contextmanager
    def new_account(self) -> Iterator[str]:
        """The address of an account for `mail.submit`. Meanwhile ALIAS forwards to another system."""
        user = f"{new_mark()}@beta.test"
        self.write_directory(
            f"DELETE FROM mail.aliases WHERE address = '{ALIAS}'; "
            f"INSERT INTO mail.accounts (address, password, seat) VALUES ('{user}', '{{PLAIN}}{PASSWORD}', 'seat01')"
        )
        self.add_alias(ALIAS, TARGET)
        self.wait_for_alias(ALIAS)
        yield user
        self.write_directory(
            f"DELETE FROM mail.aliases WHERE address = '{ALIAS}' "
            f"OR address IN (SELECT alias FROM mail.alias_destinations WHERE destination = '{user}'); "
            f"DELETE FROM mail.accounts WHERE address = '{user}'"
        )
