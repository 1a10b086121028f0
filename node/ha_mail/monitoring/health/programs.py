"""The shortcut of each of our own commands. Any other command, such as a site's, is always run."""

import functools
import glob
import os
import pathlib
import re
import time
from collections.abc import Mapping
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._store.mail_store import STAT_FORMAT
from ha_mail import Problem, database, files, keepalived, netlink, sockets, tls
from ha_mail.cluster import check_clock, vrrp_addresses, vrrp_failback
from ha_mail.internet.unbound import check as check_unbound
from ha_mail.monitoring.health import etcdctl, http_api
from ha_mail.monitoring.health.shortcuts import Environment, Shortcut
from ha_mail.postfix import check as check_postfix
from ha_mail.postfix.tls_policy import check as check_tls_policy
from ha_mail.spam import check_clamav, check_rspamd

LIBRARY = "/usr/local/lib/ha-mail/"
TIMEOUT_SECONDS = 4
# Seconds between runs of commands without a shortcut, by one of their arguments. postsrsd has its own watchdog.
INTERVALS = {"ha-mail-acme.timer": 300, "/usr/local/sbin/ha-mail-postsrsd": 60}
# The two shell scripts with which the wiring skips a command on a node that does not have it.
UNLESS_MISSING = re.compile(r"\[ ! -e (/[\w./-]+) \] \|\| exec [^;&|\n]+(2>&1)?")
STATUS_FILE = re.compile(r"if \[ -e (/[\w./-]+) \]; +then exec cat (/[\w./-]+); fi; echo healthy")


def _contents(*patterns: str) -> dict[str, bytes]:
    return {path: pathlib.Path(path).read_bytes() for pattern in patterns for path in glob.glob(pattern)}


def _changed_at(pattern: str) -> dict[str, int]:
    """The ctime also follows owner and mode, and unlike the mtime cannot be set back."""
    return {path: os.stat(path).st_ctime_ns for path in glob.glob(pattern, recursive=True)}


def _is_missing(path: str) -> None:
    if os.path.exists(path):
        raise Problem(f"{path} exists.")


def _ping(port: int) -> None:
    if sockets.ask(("127.0.0.1", port), b"PING\n", b"\n", TIMEOUT_SECONDS).strip() != b"PONG":
        raise Problem(f"port {port} does not answer PONG.")


def _store_write(port: int) -> str:
    started = time.monotonic()
    _ping(port)
    return f"ok, {time.monotonic() - started:.3f} s\n"


def _space(path: str) -> str:
    found = os.statvfs(path)
    return f"{found.f_frsize} {found.f_blocks} {found.f_bfree} {found.f_bavail} {found.f_files} {found.f_ffree}\n"


def _get(url: str) -> str:
    return http_api.fetch(url, tls.Contexts(tls.DIRECTORY))[1].decode()


def _vrrp() -> object:
    """All that vrrp-addresses reads."""
    states = {
        path: files.read_word(path) for name in ("vrrp", "copies") for path in glob.glob(f"/run/ha-mail/{name}/*")
    }
    configuration = keepalived.configuration()
    failed = vrrp_addresses.failed_checks(configuration)
    return netlink.addresses(), configuration, states, failed, vrrp_failback.remaining_seconds()


def _firewall() -> object:
    """All that host-firewall reads."""
    tracked, limit = (
        int(pathlib.Path(f"/proc/sys/net/netfilter/nf_conntrack_{name}").read_bytes()) for name in ("count", "max")
    )
    inputs = _changed_at("/etc/ha-mail/host-firewall/*") | _changed_at("/run/ha-mail-firewall.loaded")
    return netlink.ruleset_generation(), inputs, tracked > limit * 8 // 10


def _postfix(arguments: list[str]) -> object:
    """Without "postfix check", which starts hundreds of processes."""
    for check in check_postfix.service_checks(arguments):
        check()
    return _changed_at("/etc/postfix/**")


def _rspamd() -> None:
    check_rspamd.check_signing()
    check_rspamd.check_directory()


def _clock() -> None:
    check_clock.check()


def _query(arguments: list[str], environment: Environment) -> object:
    """Over a new connection, because that clients can connect is part of the check."""
    options = dict(argument.partition("=")[::2] for argument in arguments)
    password = {"password": environment["PGPASSWORD"]} if environment else {}
    # A thread cannot be killed like psql, so neither a lock nor a server that has lost power may keep it waiting.
    limits = {"options": f"-c statement_timeout={TIMEOUT_SECONDS}s", "keepalives_idle": 1, "keepalives_interval": 1}
    with database.Session(dsn=options["--dbname"], **limits, **password) as session:
        return session.rows(options["--command"])


class Programs:
    """Finds shortcuts. ``ports`` are those of the site, by name."""

    def __init__(self, ports: Mapping[str, int]) -> None:
        self._ports, self._etcdctl = ports, etcdctl.Etcdctl()

    def find(self, argv: list[str], environment: Environment) -> Shortcut | None:
        """The shortcut of a command, if it has one."""
        if argv and argv[0].startswith(LIBRARY):
            return self._of_library([argv[0].removeprefix(LIBRARY), *argv[1:]])
        return self._of_system(argv, environment)

    def interval(self, command: Mapping[str, Any]) -> float:
        """The least number of seconds between good runs of an entry of ``commands``; 0 if only its cost counts."""
        shortcut = self.find(command["argv"], command["environment"])
        return shortcut.interval if shortcut else max((INTERVALS.get(word, 0) for word in command["argv"]), default=0)

    def _of_library(self, argv: list[str]) -> Shortcut | None:
        shortcut = None
        match argv:
            case ["vrrp-addresses", "status"]:
                shortcut = Shortcut(_vrrp)
            case ["mail-store-probe"]:
                shortcut = Shortcut(lambda: _store_write(self._ports["health_mail_store"]), is_output=True)
            case ["replicator", "status", "--json"]:
                shortcut = Shortcut(lambda: _get(f"http://127.0.0.1:{self._ports['replicator']}/"), is_output=True)
            case ["host-firewall", "status"]:
                shortcut = Shortcut(_firewall, interval=30, good_output="active")
            case ["check-certificates"]:
                # It fails a day before a certificate expires, so its hourly run finds that in time.
                shortcut = Shortcut(lambda: _changed_at(f"{tls.DIRECTORY}/*"), interval=60)
            case ["check-clock"]:
                shortcut = Shortcut(_clock, interval=120)
            case ["check-postfix", *arguments]:
                shortcut = Shortcut(lambda: _postfix(arguments), interval=300)
            case ["dovecot-health-probe", port]:
                shortcut = Shortcut(lambda: _ping(int(port)), interval=30)
            case ["check-rspamd", "--directory"]:
                shortcut = Shortcut(_rspamd, interval=60)
            case ["check-clamav", "ping"]:
                shortcut = Shortcut(lambda: check_clamav.query("PING", "PONG"), interval=30)
            case ["check-tls-policy"]:
                shortcut = Shortcut(check_tls_policy.main, interval=30)
            case ["check-unbound"]:
                shortcut = Shortcut(check_unbound.main, interval=30)
        return shortcut

    def _of_system(self, argv: list[str], environment: Environment) -> Shortcut | None:
        shortcut = None
        match argv:
            case ["true"]:
                shortcut = Shortcut(lambda: None)
            case ["cat", path] if path.startswith("/run/ha-mail"):
                shortcut = Shortcut(pathlib.Path(path).read_bytes)
            case ["sh", "-c", script] if found := UNLESS_MISSING.fullmatch(script):
                shortcut = Shortcut(functools.partial(_is_missing, found[1]))
            case ["sh", "-c", script] if found := STATUS_FILE.fullmatch(script):
                shortcut = Shortcut(functools.partial(_contents, *found.groups()))
            case ["systemctl", "is-active", unit] if re.fullmatch(r"ha-mail-[\w-]+\.service", unit):
                # The link has the ID of the unit's current run, and exists only during that.
                shortcut = Shortcut(lambda: os.readlink(f"/run/systemd/units/invocation:{unit}"))
            case ["timeout", _, program, "http", "127.0.0.1", port, path] if program == f"{LIBRARY}vrrp-check":
                shortcut = Shortcut(lambda: _get(f"http://127.0.0.1:{port}{path}"))
            case ["ip", "-json", "address"]:
                shortcut = Shortcut(netlink.addresses)
            case ["stat", "--file-system", template, path] if template == f"--format={STAT_FORMAT}":
                shortcut = Shortcut(lambda: _space(path), is_output=True)
            case ["etcdctl", _, "--write-out=json", *command] if command in etcdctl.COMMANDS and environment:
                shortcut = Shortcut(lambda: self._etcdctl.output(command, environment), is_output=True)
            case ["psql", "--no-psqlrc", "--quiet", "--tuples-only", *arguments] if self._is_ours(arguments):
                shortcut = Shortcut(lambda: _query(arguments, environment), interval=120)
        return shortcut

    @staticmethod
    def _is_ours(arguments: list[str]) -> bool:
        return len(arguments) == 2 and any(re.search(r" user=mail_(reader|writer) ", one) for one in arguments)
