"""A second Dovecot with this node's configuration and hook, which reaches no mailbox, socket or host of the first.

Its mount and network namespaces have empty directories in place of /run and the store. Only the accounts, the TCP
listeners and the log differ from the real configuration.
"""

import contextlib
import fcntl
import os
import pwd
import re
import smtplib
import socket
import struct
import subprocess
import time
from collections.abc import Sequence

from ha_mail import Problem, commands, doveadm, files

DOMAIN, SEAT = "canary.invalid", "canary"
REAL_CONFIGURATION = "/etc/dovecot/dovecot.conf"
CONFIGURATION, LOG, LMTP = "/run/canary.conf", "/run/canary.log", "/run/dovecot/lmtp"
# The paths that replicator.lua and dovecot.conf name.
HOOK_RUN, VRRP, SIEVE_BINARIES = "/run/ha-mail-replicator", "/run/ha-mail/vrrp", "/var/lib/dovecot/sieve"
STEP_SECONDS = 30
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
SECTION = re.compile(r"^(passdb|userdb|service) (\S+) \{\n(.*?)^\}", re.MULTILINE | re.DOTALL)


def _isolate(store: str) -> None:
    os.unshare(os.CLONE_NEWNS | os.CLONE_NEWNET)  # type: ignore[attr-defined]  # nodes have Python 3.13
    commands.output("mount", "--no-mtab", "--make-rprivate", "/")
    for path in ("/run", "/var/lib/dovecot", store):
        commands.output("mount", "--no-mtab", "--types=tmpfs", "--options=mode=0755", "canary", path)
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def _overrides(store: str) -> str:
    """Static accounts in place of each database, and no TCP port: the seats' addresses do not exist here."""
    text = f"\nlog_path = {LOG}\nauth_policy_server_url =\n"
    fields = {
        "passdb": "nopassword = yes",
        "userdb": f'home = "{store}/{DOMAIN}/%{{user | username}}"\nseat = {SEAT}',
    }
    for kind, name, settings in SECTION.findall(commands.output("doveconf", "-n")):
        if kind in fields:
            text += f"{kind} {name} {{\ndriver = static\nuse_worker = no\nfields {{\n{fields[kind]}\n}}\n}}\n"
        for listener in re.findall(r"inet_listener (\S+) \{", settings):
            text += f"{kind} {name} {{\ninet_listener {listener} {{\nport = 0\n}}\n}}\n"
    return text


def start(store: str) -> None:
    """Move this process, which must have one thread, to the sandbox. It then creates files as the mail user."""
    _isolate(store)
    os.environ.pop("NOTIFY_SOCKET", None)
    os.umask(0o022)
    os.environ["PATH"] = "/usr/sbin:/usr/bin"
    owner = pwd.getpwnam("vmail")
    for path in (store, HOOK_RUN, VRRP, SIEVE_BINARIES):
        os.makedirs(path, exist_ok=True)
        os.chown(path, owner.pw_uid, owner.pw_gid)
    # Not an include, because a configuration has to begin with its version.
    with open(REAL_CONFIGURATION, encoding="utf-8") as real:
        files.replace(CONFIGURATION, real.read() + _overrides(store))
    with open(LOG, "ab") as log:
        master = subprocess.Popen(
            ["dovecot", "-F", "-c", CONFIGURATION], stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )
    deadline = time.monotonic() + STEP_SECONDS
    while not os.path.exists("/run/dovecot/master.pid"):
        if master.poll() is not None or time.monotonic() > deadline:
            raise Problem("Dovecot does not start")
        time.sleep(0.05)
    os.chown(LMTP, owner.pw_uid, owner.pw_gid)
    os.setegid(owner.pw_gid)
    os.seteuid(owner.pw_uid)


def errors() -> list[str]:
    """What Dovecot has logged, apart from its routine."""
    with contextlib.suppress(FileNotFoundError), open(LOG, encoding="utf-8", errors="replace") as log:
        return [line.strip() for line in log if re.search("Error|Fatal|Panic", line)]
    return []


def deliver(user: str, content: str) -> None:
    """Return when Dovecot has acknowledged a message."""
    try:
        with smtplib.LMTP(LMTP, local_hostname="localhost", timeout=STEP_SECONDS) as client:
            client.sendmail("", [f"{user}@{DOMAIN}"], content)
    except OSError as error:
        raise Problem(f"a delivery failed with {error}, expected it to be stored") from None


def run_doveadm(user: str, name: str, *values: str, settings: Sequence[str] = ()) -> str:
    """The output as JSON. A repair is a failure too, because Dovecot rebuilds an index that it cannot read."""
    command = doveadm.command(
        name,
        *values,
        user=f"{user}@{DOMAIN}",
        output="json",
        settings=[doveadm.LOCAL_FILES, *settings],
        configuration=CONFIGURATION,
    )
    done = subprocess.run(
        command,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=STEP_SECONDS,
        user=0,
        group=0,
        check=False,
    )
    if done.returncode or re.search("error|corrupt|rebuil|fsck", done.stderr, re.IGNORECASE):
        raise Problem(f'"doveadm {name}" on the {user} says {done.stderr.strip()[:300]!r}, expected no error')
    return done.stdout
