"""The check postfix_queue, with the service's domains taken from the directory.

They are not in the daemon's settings, because accounts.yml adds a domain without configuring any node.
"""

import subprocess

from ansible_collections.mail.ha.plugins.module_utils._health.checks import postfix_queue
from ansible_collections.mail.ha.plugins.module_utils._health.model import CheckOptions, CheckResult

LOOKUP = ["postmap", "-q", "-", "pgsql:/etc/postfix/directory/domains.cf"]
TIMEOUT = 5


def own_domains(domains: set[str]) -> set[str]:
    """Those that belong to the service. None while the directory is down, which the command "Postfix" reports."""
    keys = "".join(f"{domain}\n" for domain in sorted(domains)).encode(errors="replace")
    try:
        output = subprocess.run(LOOKUP, input=keys, capture_output=True, timeout=TIMEOUT, check=False).stdout
    except (OSError, subprocess.TimeoutExpired):
        return set()
    return {line.partition("\t")[0] for line in output.decode(errors="replace").splitlines()}


class QueueCheck:
    """Looks up the destinations of queued mail, and remembers the service's own until their mail is gone."""

    def __init__(self, options: CheckOptions) -> None:
        self._options = options
        self._domains: set[str] = set()

    def _answer(self) -> CheckResult:
        return postfix_queue.answer({**self._options, "domains": sorted(self._domains)})

    def __call__(self) -> CheckResult:
        """Run the check."""
        result = self._answer()
        if result.get("own", {}).get("recipients") == 0:
            self._domains.clear()
        unknown = {entry["domain"] for entry in result.get("destinations", [])} - self._domains - {""}
        if unknown and (found := own_domains(unknown)):
            self._domains |= found
            return self._answer()
        return result
