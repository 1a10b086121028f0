"""Neither the number of series nor the work of the health checks grows with accounts.

Runs on the control host of a healthy lab (LAB) with monitoring and the replicated store.
"""

import json
import secrets
import time

import pytest

from tests.support.lab import MAILSERVERS
from tests.support.lab.directory import sql
from tests.support.lab.replication import seats, settled, until
from tests.support.nodes import on

DOMAIN, PASSWORD = f"series{secrets.token_hex(4)}.test", secrets.token_hex(12)
ACCOUNTS, USED = 2000, 18
# Daemons create some series at their first use. One series for each used account would exceed this.
SLACK = USED // 2
# For a node: prints all that it serves to a monitor, by job.
SCRAPE = """
import json, ssl, urllib.request
settings = json.load(open("/etc/ha-mail/node-monitor.json"))
context = ssl.create_default_context(cafile="/etc/ha-mail/tls/ca.crt")
context.load_cert_chain("/etc/ha-mail/tls/node.crt", "/etc/ha-mail/tls/node.key")
paths = {"node": "9100/metrics", "health": "9198/metrics", "report": "9198/report"}
paths |= {target["job"]: "9198/metrics/" + target["job"] for target in settings["scrape"]}
get = lambda path: urllib.request.urlopen(f"https://{settings['address']}:{path}", context=context, timeout=20)
print(json.dumps({job: get(path).read().decode() for job, path in paths.items()}))
"""
# For a monitor: PASSWORD USER... Each user logs in through a VIP, and stores and deletes a message.
USE = r"""
import concurrent.futures, imaplib, json, sys
address = json.load(open("/etc/ha-mail/prober.json"))["addresses"][0]
def use(user):
    with imaplib.IMAP4_SSL(address, timeout=30) as imap:
        imap.login(user, sys.argv[1])
        assert imap.append("INBOX", r"(\Deleted)", None, b"Subject: series\r\n\r\nx\r\n")[0] == "OK"
        imap.select()
        assert imap.expunge() == ("OK", [b"1"])
list(concurrent.futures.ThreadPoolExecutor(3).map(use, sys.argv[2:]))
"""


def scrape():
    served = {node: json.loads(on(node, "python3", "-c", SCRAPE)) for node in [*MAILSERVERS, "lb1"]}
    return {(node, job): text for node, jobs in served.items() for job, text in jobs.items()}


def series(scraped):
    """Without etcd's, which sees no accounts and adds a histogram for each new kind of request."""
    return {
        (node, line.rpartition(" ")[0])
        for (node, job), text in scraped.items()
        for line in text.splitlines()
        if job not in ("report", "etcd") and not line.startswith("#")
    }


def rows_read(plan):
    own = (plan["Actual Rows"] + plan.get("Rows Removed by Filter", 0)) * plan["Actual Loops"]
    return own + sum(map(rows_read, plan.get("Plans", [])))


@pytest.fixture(name="before", scope="module")
def fixture_before():
    """Adds the accounts, and yields what the nodes served without them."""
    # The first run of these timers after a boot adds series.
    for node in MAILSERVERS:
        on(node, "systemctl", "start", "ha-mail-dns-check.service", "ha-mail-acme.service")
    on("lb1", "systemctl", "start", "ha-mail-acme.service")
    before, names = scrape(), list(seats())
    sql(
        f"INSERT INTO mail.domains (name) VALUES ('{DOMAIN}'); INSERT INTO mail.accounts (address, password, seat) "
        f"SELECT 'u' || n || '@{DOMAIN}', '{{PLAIN}}{PASSWORD}', (ARRAY{names})[1 + n % {len(names)}] "
        f"FROM generate_series(0, {ACCOUNTS - 1}) n; ANALYZE mail.accounts"
    )
    try:
        lookup = ["doveadm", "user", "-f", "home", f"u{ACCOUNTS - 1}@{DOMAIN}"]
        until(lambda: all(on(node, *lookup, check=False) for node in MAILSERVERS), 30, "the accounts are known")
        yield before
    finally:
        sql(
            f"DELETE FROM mail.accounts WHERE domain = '{DOMAIN}';"
            f"DELETE FROM mail.mailboxes WHERE name LIKE '{DOMAIN}/%'; DELETE FROM mail.domains WHERE name = '{DOMAIN}'"
        )
        for node in MAILSERVERS:
            on(node, "sh", "-c", f"rm -rf /srv/mail/{DOMAIN} /srv/mail/.replication/retired/*.{DOMAIN}:*")
        until(settled, 60, "the cluster is in sync without the accounts")


def test_series_and_reports_do_not_grow(before):
    on("ops1", "python3", "-c", USE, PASSWORD, *(f"u{number}@{DOMAIN}" for number in range(USED)))
    used = time.monotonic()
    until(settled, 60, "the mailboxes are replicated")
    while True:
        elapsed, after = time.monotonic() - used, scrape()
        ages = [json.loads(after[node, "report"])["ages"] for node in MAILSERVERS]
        if max(age[check] for age in ages for check in ("dovecot", "mail_store")) < elapsed:
            break
        assert elapsed < 90, f"the checks did not run again: {ages}"
        time.sleep(5)
    assert {"dovecot", "replicator", "haproxy", "patroni"} <= {job for _, job in after}
    assert not [key for key, text in after.items() if DOMAIN in text]
    assert len(series(after)) <= len(series(before)) + SLACK, series(after) - series(before)
    for node in MAILSERVERS:
        assert len(after[node, "report"]) < len(before[node, "report"]) + 2 * ACCOUNTS


@pytest.mark.usefixtures("before")
def test_the_directory_check_does_not_read_all_accounts():
    """PostgreSQL does that work, so ha-mail-health would not notice it and run the check less often."""
    commands = json.loads(on("mail1", "cat", "/etc/ha-mail/node-monitor.json"))["checks"]["node"]["commands"]
    (argv,) = (command["argv"] for command in commands if command["name"] == "directory, as read over the socket")
    explain = [argument.replace("--command=", "--command=EXPLAIN (ANALYZE, FORMAT JSON) ") for argument in argv]
    (result,) = json.loads(on("mail1", *explain, "--no-align"))
    assert rows_read(result["Plan"]) < ACCOUNTS
