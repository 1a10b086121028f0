"""Finds security updates that are not installed, or not in effect. They never make a node unhealthy."""

import contextlib
import email.utils
import pathlib
import re

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._health.checks import CheckError
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckResult
from ansible_collections.mail.ha.plugins.module_utils._operations import upgrade_restarts
from ha_mail.metrics import Gauges

INTERVAL_SECONDS = 900
# Less than the deadline of a job.
APT_TIMEOUT_SECONDS = 40
# Not what an upgrade would install: a hold, a pin, a conflict or a newer point release would hide the update.
POLICY = ["nice", "-n", "19", "apt-cache", "policy", "?installed"]
# In a package's table, which is sorted by version, the lines above the installed one.
NEWER_VERSIONS = re.compile(r"^  Version table:\n((?: {5}.*\n)*) \*\*\* ", re.MULTILINE)
SECURITY_SOURCE = re.compile(r"^ +-?\d+ \S+ \S+-security/", re.MULTILINE)
LISTS, INSTALLED = "var/lib/apt/lists", "var/lib/dpkg/status"


def security_list_time(lists: pathlib.Path) -> float:
    """When the archive published the node's list of security updates; 0 if it has none.

    Not the time of the last "apt-get update", which also succeeds without a mirror, or with one that is outdated.
    """
    times = [0.0]
    for path in lists.glob("*_dists_*-security_*Release"):
        if date := re.search(r"^Date: (.+)$", upgrade_restarts.read_text(path), re.MULTILINE):
            with contextlib.suppress(ValueError):
                times.append(email.utils.parsedate_to_datetime(date[1]).timestamp())
    return max(times)


class Updates:
    """The job. It asks apt only after the lists or the packages have changed."""

    def __init__(self, root: pathlib.Path = pathlib.Path("/")) -> None:
        self._root = root
        self._inputs: list[tuple[pathlib.Path, int, int]] | None = None
        self._pending = 0

    def _count_pending(self) -> int:
        # Not the directory's own time: each "apt-get update" changes it, also without news.
        paths = [self._root / INSTALLED, *sorted((self._root / LISTS).glob("*_dists_*"))]
        inputs = [(path, (status := path.stat()).st_mtime_ns, status.st_size) for path in paths]
        if inputs != self._inputs:
            tables = NEWER_VERSIONS.findall(asking.ask(asking.run, POLICY, APT_TIMEOUT_SECONDS))
            self._inputs, self._pending = inputs, sum(bool(SECURITY_SOURCE.search(table)) for table in tables)
        return self._pending

    def __call__(self) -> CheckResult:
        """:raises CheckError: apt or its files cannot be read"""
        try:
            pending = self._count_pending()
        except (OSError, asking.NoAnswer) as error:
            raise CheckError(f"cannot find the pending security updates: {error}") from error
        return {
            "pending": pending,
            "list_time": security_list_time(self._root / LISTS),
            **upgrade_restarts.due(self._root),
        }


def add_metrics(gauges: Gauges, result: CheckResult) -> None:
    """A job without a result gives no counts, so that nobody takes it for a node without updates."""
    list_time = result.get("list_time", 0)
    gauges.add("security_list_timestamp_seconds", "Date of apt's security list; 0 if unknown.", [], {(): list_time})
    if not result.get("failed"):
        gauges.add("security_updates_pending", "Packages that lack a security update.", [], {(): result["pending"]})
        gauges.add("services_outdated", "Services that run replaced files.", [], {(): len(result["restart"])})
        gauges.add(
            "reboot_required", "Whether an update takes effect only at a reboot.", [], {(): bool(result["reboot"])}
        )
