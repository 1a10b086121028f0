"""Benchmarks of the backups.

tools/run python tests/bench/backups.py bookkeeping [ACCOUNTS]
    CPU time and memory of a first and of an hourly run, with a stand-in for Dovecot and restic; 100000 by default
lab/enter python tests/bench/backups.py hourly [MAILBOXES MESSAGES]
    in a lab (LAB): the first backup of 1000 new mailboxes of 10 messages, and the next after 1 % have changed
"""

import json
import pathlib
import resource
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = ("runuser", "-u", "ha-mail-backup", "--", "/usr/local/lib/ha-mail/backup")
# For a primary: MESSAGES, and addresses on standard input. Each message is different, so that restic shares none.
FILL = r"""
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/cur "$work"/new "$work"/tmp
cat >"$work/users"
for number in $(seq "$0"); do
    (printf 'Subject: %s\n\n' "$number"; head -c 3000 /dev/urandom | base64) >"$work/cur/$number:2,"
done
chown -R vmail: "$work"
doveadm -o doveadm_port=0 -o mail_fsync=never import -F "$work/users" "maildir:$work" "" all
"""


def bookkeeping(accounts=100_000):
    sys.path += [str(ROOT / path) for path in ("node/tests", "node", "collections")]
    from backup_stand_in import Site, user  # noqa: PLC0415

    with tempfile.TemporaryDirectory() as folder:
        site = Site(setattr, folder, accounts)
        for name in ("first run", "1 % changed"):
            began = time.process_time()
            assert site.back_up() == []
            print(
                f"{accounts} accounts, {name}: {site.dsyncs} fetched, {time.process_time() - began:.1f} s of CPU, "
                f"at most {resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024:.0f} MB"
            )
            site.messages.update({user(number): 21 for number in range(0, accounts, 100)})


def hourly(mailboxes=1000, messages=10):
    import copies  # noqa: PLC0415 - needs a lab
    from nodes import on, seats, wait_until_settled  # noqa: PLC0415

    def back_up():
        began = time.monotonic()
        on("ops1", *PROGRAM, "run")
        return time.monotonic() - began, json.loads(on("ops1", *PROGRAM, "show"))["run"]["changed"]

    holders = seats()
    names = list(holders)

    def fill(numbers, count):
        for node in {pair[0] for pair in holders.values()}:
            users = "".join(
                f"{copies.address(number)}\n" for number in numbers if holders[names[number % len(names)]][0] == node
            )
            on(node, "sh", "-ec", FILL, str(count), stdin=users)
        wait_until_settled()

    back_up()
    with copies.own_domain():
        try:
            copies.create_accounts(range(mailboxes), names)
            fill(range(mailboxes), messages)
            first, fetched = back_up()
            print(f"the first backup of {mailboxes} mailboxes: {first:.1f} s, {fetched} fetched")
            for turn in range(3):
                fill(range(turn, mailboxes, 100), 1)
                seconds, fetched = back_up()
                print(f"1 % changed: {seconds:.1f} s, {fetched} fetched; {seconds / first:.3f} of the first")
        finally:
            on("ops1", "rm", "-rf", f"/srv/mail-backup/present/mail/{copies.DOMAIN}")


if __name__ == "__main__":
    if sys.argv[1:2] not in (["bookkeeping"], ["hourly"]):
        sys.exit(__doc__)
    globals()[sys.argv[1]](*map(int, sys.argv[2:]))
