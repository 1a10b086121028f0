"""How long a new disk takes to be filled, and a seat to be compared: lab/enter python tests/bench/copies.py ACCOUNTS [MEGABYTES]

For a lab (LAB) that is up and otherwise idle. The accounts get one seat and a message each; the megabytes are messages of 100 kB in ten of them.
All are removed at the end.
"""

import json
import sys
import time

from nodes import bring_clients, load, on

SEAT, DOMAIN = "seat01", "copies.test"
MAILSERVERS = ("mail1", "mail2", "mail3")
UNIT = "ha-mail-replicator"
# For bash on a node: so many messages, of so many random bytes, to so many accounts in turn.
FILL = f"""for ((n = 0; n < $1; n++)); do
    (printf 'Subject: bench\\n\\n'; head -c $2 /dev/urandom | base64) | doveadm -o doveadm_port=0 save -u u$((n % $3))@{DOMAIN} || exit
done"""


def sql(statements):
    leader = next(member["Member"] for member in json.loads(on("mail1", "patronictl", "list", "--format", "json")) if member["Role"] == "Leader")
    on(leader, "runuser", "-u", "postgres", "--", "psql", "-h", "/run/postgresql", "mail", "-c", statements)


def state(node):
    return json.loads(on(node, "/usr/local/lib/ha-mail/replicator", "status", "--json"))["seats"][SEAT]


def compared(node, patience):
    """Start a node's replicator anew -> seconds until it has compared the seat, and its memory at most, in MB."""
    began = time.time()
    on(node, "systemctl", "restart", UNIT)
    while not (ended := state(node)["compared"]):
        if time.time() - began > patience:
            sys.exit(f"{SEAT} was not compared within {patience} s")
        time.sleep(5)
    return ended - began, int(on(node, "sh", "-c", f"grep VmHWM /proc/$(systemctl show -P MainPID {UNIT})/status").split()[1]) // 1024


def beside_mail(first, second):
    """Fill a holder once more, while as much mail is sent as the lab takes."""
    def rate():
        return load("deliver", 10, 300)["delivered_per_second"]

    bring_clients()
    compared(first, 3600)
    usual = rate()
    on(second, "sh", "-c", f"systemctl stop {UNIT} && rm -r /srv/mail/{DOMAIN} && systemctl start {UNIT}")
    beside = rate()
    if state(second)["compared"]:
        print("It was filled before the mail was through; give more megabytes to see what that does to mail.")
        return
    compared(second, 3600)
    print(f"messages a second: {usual} before, {beside} while a holder is filled, {rate()} afterwards", flush=True)


def main(accounts, megabytes=0):
    first, second = json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["seats"][SEAT]
    try:
        for node in (first, second):
            on(node, "systemctl", "stop", UNIT)
        sql(f"INSERT INTO mail.domains (name) VALUES ('{DOMAIN}')")
        for start in range(0, accounts, 2000):
            sql(f"INSERT INTO mail.accounts (address, password, seat) SELECT 'u' || n || '@{DOMAIN}', '{{CRYPT}}!', '{SEAT}' "
                f"FROM generate_series({start}, {min(accounts, start + 2000) - 1}) n")
        for numbers in ((accounts, 3000, accounts), (10 * megabytes, 74000, min(10, accounts))):
            on(first, "bash", "-c", FILL, "bash", *map(str, numbers))
        for what in ("filled", "compared"):
            seconds, memory = compared(second, 120 + accounts + megabytes)
            print(f"{what} in {seconds:.0f} s: {accounts / seconds:.1f} mailboxes and {megabytes / seconds:.1f} MB a second, memory {memory} MB", flush=True)
        assert len(on(second, "find", f"/srv/mail/{DOMAIN}", "-name", "u.*").splitlines()) == accounts + 10 * megabytes
        beside_mail(first, second)
    finally:
        sql(f"DELETE FROM mail.accounts WHERE domain = '{DOMAIN}'; DELETE FROM mail.mailboxes WHERE name LIKE '{DOMAIN}/%'; "
            f"DELETE FROM mail.domains WHERE name = '{DOMAIN}'")
        for node in MAILSERVERS:
            on(node, "systemctl", "restart", UNIT)
            on(node, "rm", "-rf", f"/srv/mail/{DOMAIN}")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3) or not all(word.isdecimal() for word in sys.argv[1:]) or not int(sys.argv[1]):
        sys.exit(__doc__)
    main(*map(int, sys.argv[1:]))
