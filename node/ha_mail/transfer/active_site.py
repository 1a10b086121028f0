"""With two sites, mail is copied only while this host's site is the active one."""

from ha_mail import Problem
from ha_mail.sites import status_client
from ha_mail.transfer.settings import Settings

SINGLE_SITE = 0


class Idle(Problem):
    """This site is not active."""

    def __init__(self, mode: str) -> None:
        super().__init__(f"This site is {mode}. Backups and restores run only at the active site.")
        self.mode = mode


def epoch(settings: Settings) -> int:
    """The epoch in which this site is active now.

    :raises Idle: it is not
    :raises Problem: that is unknown
    """
    if not settings.site_agents:
        return SINGLE_SITE
    status = status_client.ask(settings.site_agents, settings.tls)
    if not status:
        raise Problem(
            f"No site agent answers ({', '.join(settings.site_agents)}), expected one that says whether this site is "
            'active. See "journalctl -u ha-mail-site" there.'
        )
    if status["mode"] != "active":
        raise Idle(status["mode"])
    return int(status["epoch"])
