"""The settings and records of a ledger that watches one of two sites fail."""

from ledger import settings

A, B = ["192.0.2.1", "192.0.2.2"], ["198.51.100.1"]
ANNA = "anna@example.org"
SITE = settings.complete(
    {
        "name": "test",
        "vips": A + B,
        "service_name": "mail.example.org",
        "ca_file": None,
        "sender": "ledger@example.net",
        "accounts": {ANNA: "secret"},
        "rate": 2,
        "two_sites": True,
        "dns": {},
    }
)


def disaster():
    """Site A dies at 100 for good. B accepts mail but for 130 to 140, and opens mailboxes again at 140."""
    records = [{"e": "run", "t": 0, "run": "0a"}, {"e": "sending", "t": 0}, {"e": "dns", "t": 0, "addresses": A}]
    for n in range(600):
        time, vip = n / 2, (A + B)[n % 3]
        is_up = time < 100 or vip in B
        opens = time < 100 or (is_up and time >= 140)
        accepts = is_up and not 130 <= time < 140
        for protocol, ok in (("imap", opens), ("submission", opens), ("smtp", is_up)):
            records.append({"e": "probe", "t": time, "p": protocol, "vip": vip, "ok": ok, "kind": "", "s": 0})
        records += [
            {"e": "try", "t": time, "n": n, "a": 1, "vip": vip, "p": "smtp", "port": 25, "to": ANNA, "size": 1},
            {"e": "end", "t": time, "n": n, "a": 1, "outcome": "accepted" if accepts else "failed", "kind": "", "s": 0},
        ]
    return [*records, {"e": "dns", "t": 143, "addresses": B}, {"e": "stop", "t": 300}, {"e": "done", "t": 300}]
