"""Keep the directory readable on a node that starts while etcd has no quorum.

    patroni-standby run COMMAND...   start PostgreSQL as a standby if there is no quorum, then become COMMAND (Patroni)
    patroni-standby adopted ...      Patroni's callback: the server is Patroni's from now on
    patroni-standby stop             stop the server unless Patroni has adopted it

Patroni does nothing until it has read etcd, and then takes over a server that it finds running. The server is left in
the state of a leader that Patroni has demoted without etcd: in recovery, and following no other server. Only Patroni
promotes or rewinds it.
"""

import argparse
import contextlib
import json
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import time

from ha_mail import Problem, files, log
from ha_mail.cluster.leader_fence import settings
from ha_mail.cluster.leader_fence.cluster import Cluster
from ha_mail.etcd import Client, EtcdError

# Exists while the server has no Patroni.
MARKER = pathlib.Path("/run/postgresql/ha-mail-standby")
# Crash recovery of max_wal_size takes seconds.
START_SECONDS = 120
# A server that streamed could confirm commits to a leader that has been deposed. Patroni rewrites postgresql.conf.
NO_SOURCE = "primary_conninfo = ''"


def has_quorum(config: settings.Settings) -> bool:
    """Whether a member of etcd answers a linearizable read. Two rounds outlast an election."""
    cluster = Cluster(Client(config.etcd_hosts, config.tls_dir), config.scope)
    for _attempt in range(2 * len(config.etcd_hosts)):
        with contextlib.suppress(EtcdError):
            cluster.read()
            return True
        time.sleep(0.2)
    return False


def is_in_use(data: pathlib.Path) -> bool:
    """Whether a server or pg_rewind is left from an earlier Patroni. A PID file does not say, after a reboot."""
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            program = (process / "comm").read_bytes().strip()
            if program == b"pg_rewind" or (program == b"postgres" and (process / "cwd").samefile(data)):
                return True
    return False


def obstacle(data: pathlib.Path) -> str:
    """Why a data directory must be left to Patroni, or nothing."""
    # pg_basebackup writes the control file last.
    if not (data / "global/pg_control").exists():
        return "this node has no copy of the database"
    if (data / "backup_label").exists() or (data / "recovery.signal").exists():
        return "this node's copy of the database is unfinished"
    with contextlib.suppress(FileNotFoundError, ValueError):
        if json.loads((data / "patroni.dynamic.json").read_bytes()).get("pause"):
            return "Patroni is paused"
    return ""


def last_options(data: pathlib.Path) -> list[str]:
    """The parameters of Patroni's last start. A standby needs limits that are no lower than those it ran with."""
    try:
        arguments = shlex.split((data / "postmaster.opts").read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return []
    return [argument for argument in arguments if argument.startswith("--") and "=" in argument]


class Server:
    """PostgreSQL on this node."""

    def __init__(self, data: pathlib.Path, marker: pathlib.Path = MARKER) -> None:
        self._data, self._marker = data, marker

    def _pg_ctl(self, *arguments: str) -> bool:
        version = (self._data / "PG_VERSION").read_text(encoding="ascii").strip()
        command = [f"/usr/lib/postgresql/{version}/bin/pg_ctl", "--silent", f"--pgdata={self._data}", *arguments]
        # The server inherits the output, which is the journal.
        return not subprocess.run(command, stdin=subprocess.DEVNULL, check=False).returncode

    def start(self) -> None:
        """Start it as a standby. No process may be using the data directory.

        :raises Problem: it does not accept connections in time, and was stopped again
        """
        (self._data / "standby.signal").touch(0o600)
        files.sync(str(self._data))
        with (self._data / "postgresql.conf").open("a", encoding="utf-8") as file:
            file.write(f"\n{NO_SOURCE}\n")
        # After a reboot its number may belong to another process of this user, and PostgreSQL would refuse to start.
        (self._data / "postmaster.pid").unlink(missing_ok=True)
        self._marker.touch()
        if not self._pg_ctl("start", f"--timeout={START_SECONDS}", f"--options={shlex.join(last_options(self._data))}"):
            # Patroni gives no source of WAL to a server that is still starting, and would wait for it for ever.
            self.stop()
            raise Problem(f"PostgreSQL accepted no connections within {START_SECONDS} s. Its log above says why")

    def stop(self) -> None:
        """Stop it if `start` started it and Patroni has not adopted it.

        :raises Problem: it still runs
        """
        if not self._marker.exists():
            return
        if is_in_use(self._data) and not any(self._pg_ctl("stop", f"--mode={mode}") for mode in ("fast", "immediate")):
            raise Problem(f"PostgreSQL in {self._data} did not stop. Check the disk, and end its processes")
        self._marker.unlink()


def start_without_quorum(config: settings.Settings) -> None:
    """With a quorum, Patroni starts PostgreSQL."""
    data = pathlib.Path(config.data_dir)
    if is_in_use(data) or has_quorum(config):
        return
    if reason := obstacle(data):
        log.warning(f"etcd has no quorum, and PostgreSQL is not started: {reason}")
        return
    Server(data).start()
    log.warning("etcd has no quorum: PostgreSQL runs read-only until Patroni can take it over")


def run(command: list[str]) -> None:
    """Does not return."""
    # A reload has nothing to do yet, because Patroni has still to read its files.
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    # As an exception, so that pg_ctl ends too and starts no server after the unit has stopped.
    signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit(0))
    try:
        start_without_quorum(settings.load(settings.PATH))
    except Exception as error:  # nothing here may keep Patroni from starting
        log.error(f"cannot start PostgreSQL without etcd: {error}")
    os.execv(command[0], command)


def adopted(marker: pathlib.Path = MARKER) -> None:
    """Patroni 4.0 keeps the parameters of a standby that it finds running. A reload applies those of the cluster."""
    with contextlib.suppress(FileNotFoundError):
        marker.unlink()
        os.kill(os.getppid(), signal.SIGHUP)
        log.notice("etcd has a quorum: Patroni has taken over the read-only PostgreSQL")


def main() -> int:
    """Entry point."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("action", choices=("run", "adopted", "stop"))
    parser.add_argument("command", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    try:
        if options.action == "run":
            if not options.command:
                parser.error("run: found no command, expected that of Patroni")
            run(options.command)
        elif options.action == "adopted":
            adopted()
        else:
            Server(pathlib.Path(settings.load(settings.PATH).data_dir)).stop()
    except (Problem, OSError) as error:
        log.error(str(error))
        return 1
    return 0
