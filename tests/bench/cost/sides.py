"""The two services that are compared, with the same accounts, password hash and certificate."""

import contextlib
import json
import os
import pathlib
import secrets

from ansible_collections.mail.ha.plugins.module_utils._directory.passwords import make_hash
from tests.torture import cleanup
from tests.torture.accounts import Accounts, database_leader, sql
from tests.torture.lab import REPLICATOR, Node, run, wait_until

HERE = pathlib.Path(__file__).parent
USERS, WAIT_SECONDS = 30, 600
SAVED_MAIN_CF = "/etc/postfix/main.cf.bench"


class Side:
    """:param stores: the nodes with mailboxes"""

    def __init__(self, lab, site, nodes, stores, copies):
        self.lab, self.site, self.stores, self.copies = lab, site, stores, copies
        self.cgroups = [node.cgroup for node in nodes]

    def load(self, operation, count):
        program = (HERE / "workloads.py").read_text(encoding="utf-8")
        self.lab.outside.run(
            "python3", "-c", program, operation, str(count), stdin=json.dumps(self.site), timeout=WAIT_SECONDS
        )

    def stored(self):
        """Message files in INBOX and Junk. Read from here, because a client would cost the nodes CPU time."""
        pattern = f"srv/mail/{self.site['domain']}/*/mail/mailboxes/*/dbox-Mails"
        folders = (one for node in self.stores for one in pathlib.Path(f"/proc/{node.pid}/root").glob(pattern))
        inboxes = [one for one in folders if one.parent.name in ("INBOX", "Junk")]
        return sum(name.startswith("u.") for inbox in inboxes for name in os.listdir(inbox))

    def wait_for_files(self, expected):
        wait_until(lambda: self.stored() >= expected, WAIT_SECONDS, f"the inboxes have {expected} message files")


@contextlib.contextmanager
def cluster(lab):
    """With accounts of its own, spread over the seats."""
    accounts, seats = Accounts(lab, 0), sorted(lab.seats)
    password, users = secrets.token_hex(12), [f"user{number}@{accounts.domain}" for number in range(USERS)]
    site = {key: accounts.service[key] for key in ("name", "ca")} | {"addresses": accounts.service["vips"]}
    site |= {"domain": accounts.domain, "users": users, "password": password, "hash": make_hash(password)}
    rows = ", ".join(f"('{user}', '{site['hash']}', '{seats[at % len(seats)]}')" for at, user in enumerate(users))
    try:
        sql(
            database_leader(lab),
            f"INSERT INTO mail.domains (name) VALUES ('{accounts.domain}'); "
            f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}",
        )
        wait_until(
            lambda: not any(node.failure_of("doveadm", "user", users[-1]) for node in lab.mailservers),
            60,
            "all mail servers know the accounts",
        )
        nodes = [node for name, node in lab.nodes.items() if name not in ("outside", "plain") and node.pid]
        yield Side(lab, site, nodes, lab.mailservers, copies=2)
    finally:
        set_spam_filter(lab, True)
        cleanup.remove_accounts(lab)
        wait_until(
            lambda: not any(node.failure_of(REPLICATOR, "wait", "20") for node in lab.mailservers),
            WAIT_SECONDS,
            "the lab is fully redundant",
        )


def has_spam_filter(lab):
    return bool(lab.having("rspamd"))


def set_spam_filter(lab, is_on):
    """The saved file outlives a run that is killed, and the next run puts it back."""
    off = f"cp --update=none main.cf {SAVED_MAIN_CF}; postconf 'smtpd_milters=$journal_milter'"
    on = f"[ -e {SAVED_MAIN_CF} ] || exit 0; mv {SAVED_MAIN_CF} main.cf"
    for node in lab.mailservers if has_spam_filter(lab) else ():
        node.run("sh", "-ec", f"cd /etc/postfix; {on if is_on else off}; postfix reload")


@contextlib.contextmanager
def plain(lab, site):
    """One more node of the lab's image, in the network of `outside`."""
    [link] = json.loads(lab.outside.run("ip", "-4", "-json", "address", "show", "wan0"))
    address, container = link["addr_info"][0]["local"].rpartition(".")[0] + ".60", f"{lab.name}-plain"
    image = run("podman", "inspect", "--format", "{{.ImageName}}", lab.outside.container).stdout.strip()
    options = (
        f"--detach --replace --name {container} --hostname plain --label ha-mail-lab={lab.name} --privileged "
        "--systemd=always --pids-limit=0 --no-hosts --dns=none --ulimit nofile=20000:20000 --ulimit nproc=4096:4096 "
        f"--network {lab.name}-management:interface_name=eth0 --network {lab.name}-wan:interface_name=wan0,ip={address}"
    )
    try:
        run("podman", "run", *options.split(), image, "/sbin/init")
        node = Node(lab.name, "plain")
        wait_until(lambda: not node.failure_of("systemctl", "is-active", "multi-user.target"), 120, "plain boots")
        node.run("mkdir", "-p", "/etc/plain")
        for name in ("service.crt", "service.key"):
            node.run("tee", f"/etc/plain/{name}", stdin=lab.mailservers[0].run("cat", f"/etc/ha-mail/tls/{name}"))
        node.run("tee", "/etc/plain/users", stdin="".join(f"{user}:{site['hash']}\n" for user in site["users"]))
        node.run("sh", "-s", site["domain"], stdin=(HERE / "plain.sh").read_text(encoding="utf-8"), timeout=600)
        yield Side(lab, site | {"addresses": [address]}, [node], [node], copies=1)
    finally:
        run("podman", "rm", "--force", "--time", "0", container, check=False)
