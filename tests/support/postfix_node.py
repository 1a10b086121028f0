"""Role postfix on a disposable system, with the real directory, postsrsd, spam guard and relays.

smtp-sink stands for Dovecot and for the foreign MX. There is no rspamd: tests write its headers themselves.
"""

from __future__ import annotations

import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import signal
import smtplib
import socket
import subprocess
import sys
import uuid
from collections.abc import Iterator
from typing import Any

from lab.internet import relays

from . import ROOT, waiting
from .render import PORTS

SERVICE = "mail.ha.test"
PROBE_DOMAIN = "probe.nodes.ha.test"
WORK = pathlib.Path("/var/lib/postfix-test")
LOG, ARRIVED, STORED = WORK / "log", WORK / "arrived", WORK / "stored"
UNDELIVERABLE = pathlib.Path("/var/lib/ha-mail-undeliverable")
SINK_PORT = 2600
BLOCK_LIST = "0123456789abcdefghijklmnop.list.test"  # with a query key
INPUTS = {
    "ansible_managed": "test",
    "postfix_hostname": "mail1.nodes.ha.test",
    "postfix_service_name": SERVICE,
    "postfix_probe_domain": PROBE_DOMAIN,
    "postfix_loadbalancers": [],
    "postfix_seats": [{"name": "seat01", "address": "127.0.0.201"}],
    "postfix_ports": PORTS,
    "postfix_directory_sockets": ["/run/postgresql"],
    "postfix_directory_password": "unused",
    "postfix_greet_wait": 1,
    "postfix_retry_first": 3,
    "postfix_retry_longest": 3,
}
WITHOUT_OTHER_ROLES = [
    f"maillog_file={LOG}",
    f"maillog_file_prefixes={WORK}",
    "seat_transport_maps=",
    "lmtp_header_checks=",
    "smtpd_reject_footer_maps=",
    "smtp_tls_policy_maps=static:may",
    "virtual_transport=lmtp:inet:127.0.0.1:2601",
    f"smtpd_tls_chain_files={relays.ROOT}/relay1/key,{relays.ROOT}/relay1/crt",
]
DIRECTORY = """
INSERT INTO mail.seats VALUES ('seat01', '127.0.0.201', 'seat01.ha.test');
INSERT INTO mail.domains VALUES ('alpha.test'), ('beta.test');
INSERT INTO mail.accounts (address, password, seat)
    SELECT unnest(ARRAY['anna@alpha.test', 'away@alpha.test', 'bert@beta.test']), '{PLAIN}x', 'seat01';
INSERT INTO mail.account_forwards VALUES ('away@alpha.test', 'home@far.test');
INSERT INTO mail.aliases (address) SELECT unnest(ARRAY['team', 'out', 'gone', 'near', 'spread']) || '@alpha.test';
INSERT INTO mail.alias_destinations VALUES ('team@alpha.test', 'anna+team@alpha.test'), ('team@alpha.test', 'member@far.test'),
    ('out@alpha.test', 'only@far.test'), ('gone@alpha.test', 'unwanted@far.test'),
    ('near@alpha.test', 'only@direct.test'),
    ('spread@alpha.test', 'one@far.test'), ('spread@alpha.test', 'two@sub.routed.test');
"""
# One name is listed, one gets Spamhaus's code for a refused resolver.
DNS = [
    *(f"--host-record={name}.{relays.DOMAIN},127.0.0.1" for name in relays.PORTS),
    f"--host-record=2.2.0.192.{BLOCK_LIST},127.0.0.2",
    f"--host-record=3.2.0.192.{BLOCK_LIST},127.255.255.254",
    "--host-record=direct.test,127.0.0.25",
    "--local=/test/",
]

wait_for = functools.partial(waiting.wait_for, interval=0.1)


def run(*command: object, stdin: str = "", check: bool = True) -> subprocess.CompletedProcess[str]:
    done = subprocess.run(list(map(str, command)), input=stdin, capture_output=True, text=True, check=False)
    assert not (check and done.returncode), done.stdout + done.stderr + log()[-2000:]
    return done


def program(name: str, *arguments: object) -> subprocess.CompletedProcess[str]:
    return run(
        "env", f"PYTHONPATH={ROOT}/node", sys.executable, "-B", ROOT / "node/bin" / name, *arguments, check=False
    )


def log() -> str:
    return LOG.read_text(errors="replace") if LOG.exists() else ""


def start_relay(name: str, settings: str = "") -> str:
    return relays.start_relay(name, f"relayhost = [127.0.0.1]:{SINK_PORT}\n{settings}")


def relay(name: str, **changes: object) -> dict[str, Any]:
    """Its entry in mail_relays."""
    entry = {"name": name, "host": f"{name}.{relays.DOMAIN}", "port": relays.PORTS[name][0]}
    return entry | {"ca": relays.CA.read_text(), "login": relays.LOGIN, "password": relays.PASSWORD} | changes


def stop() -> None:
    """Kill the node's Postfix, if it runs."""
    is_stopped = ("/usr/lib/postfix/sbin/master", "-t")
    if pathlib.Path("/var/spool/postfix/pid/master.pid").exists() and run(*is_stopped, check=False).returncode:
        os.killpg(int(pathlib.Path("/var/spool/postfix/pid/master.pid").read_text()), signal.SIGKILL)
        wait_for(lambda: not run(*is_stopped, check=False).returncode, 30)


def _start_directory() -> None:
    run("pg_dropcluster", "--stop", "17", "main", check=False)
    # As role postgresql sets it. With JIT a lookup takes seconds, and proxymap's watchdog ends it.
    run("pg_createcluster", "--start", "--port=5432", "-o", "jit=off", "17", "main", "--", "--auth=trust", "--no-sync")
    psql = ("psql", "-qXU", "postgres", "-vON_ERROR_STOP=1")
    run(*psql, stdin="CREATE ROLE mail_reader LOGIN; CREATE ROLE mail_writer; CREATE DATABASE mail;")
    migrations = [path.read_text() for path in sorted((ROOT / "roles/directory/files/migrations").glob("*.sql"))]
    schema = "CREATE SCHEMA mail; GRANT USAGE ON SCHEMA mail TO mail_reader; CREATE TABLE mail.schema_migrations ();"
    run(*psql, "-1", "mail", "-f-", stdin="\n".join([schema, *migrations, DIRECTORY]))


def _spam_guard() -> list[str]:
    sockets = [f"--listen=/run/ha-mail-spam-guard-{name}" for name in ("milter", "reports")]
    as_postfix = ["setpriv", "--reuid=postfix", "--regid=postfix", "--clear-groups", sys.executable, "-B"]
    activate = ["systemd-socket-activate", *sockets, f"--setenv=PYTHONPATH={ROOT}/node"]
    return [*activate, *as_postfix, f"{ROOT}/node/bin/postfix-spam-guard", SERVICE]


@contextlib.contextmanager
def surroundings() -> Iterator[None]:
    """Everything but the node's Postfix."""
    pathlib.Path("/var/spool/postfix/pid/master.pid").unlink(missing_ok=True)
    for directory in (WORK, UNDELIVERABLE, relays.ROOT):
        shutil.rmtree(directory, ignore_errors=True)
    for directory in (ARRIVED, STORED, UNDELIVERABLE):
        directory.mkdir(parents=True)
        shutil.chown(directory, "postfix")
    pathlib.Path("/etc/resolv.conf").write_text("nameserver 127.0.0.1\n")
    (WORK / "secret").write_text("a secret for SRS\n")
    _start_directory()
    sink = ["smtp-sink", "-u", "postfix", "-d"]
    srs_ports = [f"-f{PORTS['srs_forward']}", f"-r{PORTS['srs_reverse']}"]
    commands = [
        ["dnsmasq", "--keep-in-foreground", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", *DNS],
        [*sink, f"{ARRIVED}/", f"127.0.0.1:{SINK_PORT}", "100"],
        [*sink, f"{ARRIVED}/", "127.0.0.25:25", "100"],
        [*sink, f"{STORED}/", "-L", "127.0.0.1:2601", "100"],
        ["prlimit", "--nofile=1024", "postsrsd", "-4", *srs_ports, f"-d{SERVICE}", "-n8", "-N8", f"-s{WORK}/secret"],
        _spam_guard(),
    ]
    with contextlib.ExitStack() as stack:
        output = stack.enter_context(LOG.open("a"))
        for command in commands:
            stack.callback(subprocess.Popen(command, stdout=output, stderr=output).kill)
        for name in relays.PORTS:
            start_relay(name)
            stack.callback(relays.kill_relay, name)
        for path in pathlib.Path("/run").glob("ha-mail-spam-guard-*"):
            shutil.chown(path, "postfix")
        stack.callback(stop)
        yield


def configure(keep_queue: bool = False, **inputs: object) -> None:
    """Restart the node's Postfix with these role variables, given without their prefix."""
    stop()
    variables = INPUTS | {f"postfix_{name}": value for name, value in inputs.items()}
    run("env", "-u", "PYTHONPATH", sys.executable, ROOT / "tests/postfix/install.py", stdin=json.dumps(variables))
    main = pathlib.Path("/etc/postfix/main.cf")
    milters = "smtpd_milters=" + "".join(re.findall(r"{ unix:/run/ha-mail-spam-guard-milter.*}", main.read_text()))
    os.utime(main, (0, 0))  # Postfix waits while a file is less than a second old
    run("postconf", "-e", milters, *WITHOUT_OTHER_ROLES)
    for file in main.parent.rglob("*"):
        os.utime(file, (0, 0))
    complaints = [line for line in run("postconf", "-n").stderr.splitlines() if "journal_milter" not in line]
    assert not complaints
    if not pathlib.Path("/var/spool/postfix/defer").exists():
        run("postfix", "check")
    if not keep_queue:
        run("postsuper", "-d", "ALL")
    restart()


def restart() -> None:
    stop()
    os.utime("/etc/postfix/main.cf", (0, 0))
    run("/usr/lib/postfix/sbin/master", "-w")  # "postfix start" spends most of its time on checks


def queue() -> list[dict[str, Any]]:
    return [json.loads(line) for line in run("postqueue", "-j").stdout.splitlines()]


class Mail:
    """One message, known by its subject."""

    def __init__(self, headers: str = "", subject: str = "") -> None:
        self.mark = uuid.uuid4().hex
        self.content = f"Subject: {subject}{self.mark}\r\n{headers}From: a@b.test\r\n\r\nHello\r\n"

    def submit(self, sender: str, *recipients: str) -> Mail:
        run("sendmail", "-f", sender or "<>", *recipients, stdin=self.content.replace("\r", ""))
        return self

    def send(self, sender: str, *recipients: str, client: str = "192.0.2.1") -> Mail:
        """To port 25, as HAProxy passes it on."""
        with smtplib.SMTP(local_hostname="client.far.test") as session:
            session.sock = socket.create_connection(("127.0.0.1", PORTS["proxied_smtp"]), 60)
            session.send(f"PROXY TCP4 {client} 192.0.2.101 40000 25\r\n")
            session.getreply()
            assert not session.sendmail(sender, recipients, self.content)
        return self

    def _copies(self, directory: pathlib.Path) -> list[tuple[str, str, str]]:
        found = []
        for text in (path.read_text(errors="replace") for path in directory.iterdir()):
            if self.mark in text:
                relay_name = re.findall(r"^X-Helo-Args: (relay\d)?", text, re.M)[0] or "direct"
                sender = re.findall(r"^X-Mail-Args: <(.*?)>", text, re.M)[0]
                found += [(to, sender, relay_name) for to in re.findall(r"^X-Rcpt-Args: <(.*?)>", text, re.M)]
        return sorted(found)

    def arrived(self) -> list[tuple[str, str, str]]:
        """(recipient, sender, relay) at the foreign MX, with reports that quote the message."""
        return self._copies(ARRIVED)

    def stored(self) -> list[tuple[str, str]]:
        """(recipient, sender) in our mailboxes, with reports that quote the message."""
        return [copy[:2] for copy in self._copies(STORED)]

    def settled(self) -> Mail:
        """Wait until the node and the relays have nothing left to do."""
        spools = [pathlib.Path("/var/spool/postfix"), *(relays.ROOT / name / "queue" for name in relays.PORTS)]
        stages = ("maildrop", "incoming", "active", "deferred")

        def is_idle() -> bool:
            files = (
                path for _ in range(3) for spool in spools for stage in stages for path in (spool / stage).rglob("*")
            )
            return not any(path.is_file() for path in files)

        try:
            wait_for(is_idle, 60)
        except BaseException:
            print(log()[-4000:])
            raise
        return self

    def deferred(self) -> str:
        """The reason, as soon as there is one."""

        def reasons() -> str:
            return "".join(one.get("delay_reason", "") for message in queue() for one in message["recipients"])

        wait_for(lambda: self.arrived() or self.stored() or reasons(), 60)
        assert not self.arrived() + self.stored()
        return reasons()
