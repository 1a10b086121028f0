"""backup-health: whether backups are made and proved. Says what is wrong, in a sentence each; exit code 1 then. Anybody may read it."""

import datetime
import os

from ha_mail.backup import periods, report, state
from ha_mail.transfer import settings


def main() -> int:
    """Say what is wrong; return the exit code."""
    ours = settings.read()
    installed = datetime.datetime.fromtimestamp(os.stat(settings.CONFIGURATION).st_ctime, datetime.UTC)
    found = report.overdue(state.read(ours), datetime.datetime.now(datetime.UTC), installed, periods.last_idle(ours))
    mode = periods.idle_mode(ours)
    print("\n".join(found) or (f"idle, because this site is {mode}" if mode else "backups are made and proved"))
    return int(bool(found))
