"""A real ledger: 102 messages in 34 s through the lab (fixtures/ledger/healthy.jsonl)."""

import pathlib

from ledger import book, reconcile, settings, summary

HERE = pathlib.Path(__file__).parent / "fixtures" / "ledger"
ACCOUNTS = ["anna@alpha.test", "ben@alpha.test", "catchall@alpha.test", "cora@beta.test", "dave@beta.test"]
SITE = settings.complete(
    {
        "name": "healthy",
        "vips": ["10.77.1.101", "10.77.1.102"],
        "service_name": "mail.ha.test",
        "ca_file": None,
        "sender": "ledger@foreign.test",
        "accounts": dict.fromkeys(ACCOUNTS, "Secret-3141"),
        "rate": 3,
    }
)
RECORDS, TORN = book.read(HERE / "healthy.jsonl")
FAULTS = [{"time": 1795558250.0, "kind": "mailserver-cut", "text": "mail1 <cut> & healed"}]


def mailboxes():
    """Every accepted message where it belongs."""
    found = {account: [] for account in ACCOUNTS}
    for number, message in reconcile.messages(RECORDS).items():
        found[message["to"]].append(number)
    return found


def summarise(found, records=None):
    return summary.summarise(SITE, records or RECORDS, TORN, found, FAULTS)
