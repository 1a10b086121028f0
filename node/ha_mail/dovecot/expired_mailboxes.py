"""expired-mailboxes STORE...: remove the mailboxes of removed accounts from the mail store when their time is over.

The directory knows which they are, and gives none of them back any more. Its leader is asked, because a replica may not have heard that one was given
back at the last moment. PGSERVICEFILE says how to reach it.

A passive site has no leader, so it asks its standby while that is current. A site in any other mode removes nothing.
"""

import json
import os
import pwd

from ha_mail import Problem, commands, database, directory_id, mailboxes, site

QUESTION = "SELECT name, address FROM mail.removed_mailboxes WHERE kept_until < now() - interval '1 hour' ORDER BY name"
# Whichever database answers, it must have replayed a commit from well after the last moment for giving one back.
STANDBY_QUESTION = QUESTION.replace(
    " ORDER BY", " AND kept_until < pg_last_xact_replay_timestamp() - interval '30 minutes' ORDER BY"
)
SITE_STATUS = ("/usr/local/lib/ha-mail/site", "status", "--json")
MAX_LAG_SECONDS = 60


def is_current_standby() -> bool:
    """Whether this site is passive, and its directory has the active site's latest changes.

    :raises Problem: the site agent does not answer
    """
    status = json.loads(commands.output(*SITE_STATUS))
    lag = status["directory"]["lag_seconds"]
    return status["mode"] == site.Mode.PASSIVE and lag is not None and lag <= MAX_LAG_SECONDS


def expired() -> list[tuple[str, str]]:
    """``[(name of the mailbox, address of its last owner)]``.

    :raises Problem: the directory does not answer
    """
    state = site.read()
    if not state or state.is_open():
        service, source, question = "mail", "leader", QUESTION
    elif state.mode is site.Mode.PASSIVE and is_current_standby():
        service, source, question = "mail-any", "standby", STANDBY_QUESTION
    else:
        print(f"<5>nothing is removed: this site is {state.mode}, and its directory may be out of date", flush=True)
        return []
    try:
        link = database.connect(service=service)
    except database.DatabaseError as error:
        raise Problem(
            f"the {source} of the directory does not answer ({error}); the mailboxes are looked at again tomorrow."
        ) from None
    try:
        with database.errors(), link.cursor() as cursor:
            cursor.execute(question)
            rows: list[tuple[str, str]] = cursor.fetchall()
            if rows and (identity := directory_id.expected()):
                cursor.execute("SELECT mail.require_identity(%s)", (identity,))
            return rows
    except database.DatabaseError as error:
        raise Problem(f"nothing was removed: {error}") from None
    finally:
        link.close()


def remove(store: str, name: str, address: str) -> None:
    """Remove a mailbox if it is still there.

    :raises Problem: it cannot be removed
    """
    place = os.path.join(store, name)
    if not mailboxes.NAME.fullmatch(name):
        raise Problem(
            f"'{name}' is no name of a mailbox; nothing was removed. Look at mail.mailboxes in the directory."
        )
    if not os.path.isdir(place):
        return
    try:
        mailboxes.remove(place)  # another mailserver is at it too, and what both leave is found tomorrow
    except OSError as error:
        raise Problem(f"{place} cannot be removed: {error.strerror}.") from error
    print(f"<5>{place} removed, the mailbox that {address} had", flush=True)


def main(*stores: str) -> int:
    """Remove all of them; return the exit code."""
    code = 0
    over = expired()
    # The store may know no root.
    owner = pwd.getpwnam("vmail")
    os.setgid(owner.pw_gid)
    os.setuid(owner.pw_uid)
    for store in stores:
        directory_id.require_own(store)
    for name, address in over:
        for store in stores:
            try:
                remove(store, name, address)
            except Problem as problem:
                print(f"<3>{problem}", flush=True)
                code = 1
    return code
