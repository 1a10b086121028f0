"""Fill every mailbox, print all that clients see as JSON, or empty one: mailbox_snapshot.py fill|read|empty ADDRESS"""

import hashlib
import json
import sys
import time

from mail_user import SITE, User

MESSAGES = 5
DELIVERY_SECONDS = 120
# One with a child, and one that is not ASCII (modified UTF-7).
FOLDERS = ("Projects", "Projects/2024", "Entw&APw-rfe")
ENABLED = [account["address"] for account in SITE["accounts"] if account.get("enabled", True)]
DISABLED = [account["address"] for account in SITE["accounts"] if account["address"] not in ENABLED]


def subjects(address):
    return [f"{number} for {address}" for number in range(MESSAGES)]


def wait_for_delivery(user):
    """Forwarded copies count too: one that came after the first snapshot would look like a change."""
    sources = [account["address"] for account in SITE["accounts"] if user.address in account.get("forward", [])]
    expected = {subject for address in (user.address, *sources) for subject in subjects(address)}
    deadline = time.monotonic() + DELIVERY_SECONDS
    while missing := expected - {subject for _uid, subject in user.uids("INBOX")[1]}:
        assert time.monotonic() < deadline, f"{user.address} lacks {sorted(missing)} after {DELIVERY_SECONDS} s"
        time.sleep(1)


def fill():
    users = [User(address, SITE["passwords"][address]) for address in ENABLED]
    for user in users:
        for subject in subjects(user.address):
            user.receive(subject)
    for user in users:
        wait_for_delivery(user)
        for folder in FOLDERS:
            user.imap("create", f'"{folder}"')
            user.append(folder, [f"{number} in {folder}" for number in range(3)], kilobytes=10)
        user.imap("subscribe", f'"{FOLDERS[1]}"')
        for folder in ("INBOX", *FOLDERS):
            user.imap("select", f'"{folder}"')
            user.imap("store", "1", "+FLAGS", r"(\Seen \Answered)")
            user.imap("store", "3", "+FLAGS", r"(\Flagged $Forwarded project-x)")
            # Leaves a gap in the UIDs, which a renumbering would close.
            user.imap("store", "2", "+FLAGS", r"(\Deleted)")
            user.imap("close")
        user.sieve('PUTSCRIPT "rules" "keep;"', 'SETACTIVE "rules"')
        user.log_out()


def empty(address):
    """Purge all messages, the filter and our folders, so that only a backup has them."""
    user = User(address, SITE["passwords"][address])
    # The first pass fills "Recently deleted".
    for _pass in range(2):
        for folder in user.view():
            user.imap("select", f'"{folder}"')
            user.imap("store", "1:*", "+FLAGS", r"(\Deleted)")
            user.imap("expunge")
            user.imap("close")
    assert not user.view(), f"{address} still has messages"
    for folder in reversed(FOLDERS):
        if user.imap("list", '""', f'"{folder}"') != [None]:
            user.imap("unsubscribe", f'"{folder}"')
            user.imap("delete", f'"{folder}"')
    user.log_out()
    if user.sieve("LISTSCRIPTS")[0]:
        user.sieve('SETACTIVE ""', 'DELETESCRIPT "rules"')


def read_account(address):
    user = User(address, SITE["passwords"][address])
    view = user.everything()
    user.log_out()
    folders = {
        name: {
            "uidvalidity": uidvalidity,
            "messages": {
                uid: {"flags": flags, "date": date, "sha256": hashlib.sha256(text.encode("latin-1")).hexdigest()}
                for uid, flags, date, text in messages
            },
        }
        for name, (uidvalidity, messages) in view["folders"].items()
    }
    assert all(folders[name]["messages"] for name in ("INBOX", *FOLDERS)), f"{address} has an empty folder"
    return {
        "folders": folders,
        "subscribed": view["subscribed"],
        "pop3_uidls": user.uidls(),
        "sieve": user.sieve("LISTSCRIPTS", 'GETSCRIPT "rules"'),
    }


def read():
    """Reading an account verifies its password."""
    snapshot = {address: read_account(address) for address in ENABLED}
    assert not User(ENABLED[0], "not the password").can_log_in(), f"{ENABLED[0]} accepts a wrong password"
    for address in set(DISABLED) & set(SITE["passwords"]):
        assert not User(address, SITE["passwords"][address]).can_log_in(), f"{address} is disabled, but can log in"
    print(json.dumps(snapshot, indent=1))


if __name__ == "__main__":
    {"fill": fill, "read": read, "empty": empty}[sys.argv[1]](*sys.argv[2:])
