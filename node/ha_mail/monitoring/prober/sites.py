"""With two sites, a failed probe is an outage only at the site that clients are sent to.

The other one passes sessions on, so its probes also fail when just the line between the sites does, or when it is
closed and waits for its rejoin.
"""

import contextlib
import pathlib

from ha_mail.monitoring.prober.settings import Settings
from ha_mail.sites import status_client

FILE = "other-site-is-active"
POLL_SECONDS = 5


class Site:
    """The last answer of the site agents. It is kept on disk, because after a boot the prober may start before them."""

    def __init__(self, settings: Settings) -> None:
        self._settings, self._marker = settings, pathlib.Path(settings.state, FILE)
        self.is_other_active = bool(settings.site_agents) and self._marker.exists()

    def refresh(self) -> None:
        """Ask again."""
        tls_directory = str(pathlib.Path(self._settings.ca_file).parent)
        status = status_client.ask(self._settings.site_agents, tls_directory, self._settings.tls_identity)
        if not status or not status["active"]:
            return
        self.is_other_active = status["active"] != status["site"]
        with contextlib.suppress(OSError):  # a full disk must not stop the probes
            if not self.is_other_active:
                self._marker.unlink(missing_ok=True)
            elif not self._marker.exists():
                self._marker.touch()
