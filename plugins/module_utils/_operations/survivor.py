"""Reads what a node has after its cluster has lost the quorum, and makes its PostgreSQL the leader."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

ETCD_ENVIRONMENT_FILE = "/etc/ha-mail/etcd.env"
RECORD_FILE = "/etc/ha-mail/lost-nodes.json"
FENCED_FILE = "/etc/ha-mail/fenced"
PATRONICTL = ("patronictl", "-c", "/etc/patroni/config.yml")
CONNECT_SECONDS = 2
REHEARSAL_SECONDS = 60

# A checkpoint is replayed in order with the commits, so either time is a lower bound of what this copy has.
POSITION = """
SELECT json_build_object(
  'writable', NOT pg_is_in_recovery(),
  'timeline', greatest(c.timeline_id, r.min_recovery_end_timeline),
  'lsn', CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
              ELSE pg_current_wal_lsn() END - '0/0',
  'complete_until', floor(extract(epoch FROM coalesce(pg_last_xact_replay_timestamp(), c.checkpoint_time))))
FROM pg_control_checkpoint() c, pg_control_recovery() r
"""
# The backup host reads this comment whenever it reconnects, and starts a new WAL archive if it has changed.
# Its commit waits for the synchronous replicas, so it also proves that the leader takes writes.
MARK_RECOVERY = """
DO $$ BEGIN
  EXECUTE format('COMMENT ON DATABASE postgres IS %L', format('quorum recovered on timeline %s by the server of %s',
                 left(pg_walfile_name(pg_current_wal_lsn()), 8), pg_postmaster_start_time()));
END $$
"""
RECONNECT_BACKUPS = "SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE application_name = 'pg_receivewal'"
STREAMING = "SELECT 1 FROM pg_stat_wal_receiver WHERE status = 'streaming'"

Document = dict[str, Any]


class Failure(Exception):
    """What was found, what was expected, and what to do."""


def output(*argv: str, seconds: float = 20, **options: Any) -> str:
    """The standard output of a command that succeeds."""
    try:
        done = subprocess.run(argv, capture_output=True, text=True, timeout=seconds, check=False, **options)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Failure(f"{argv[0]}: {error}") from error
    if done.returncode:
        raise Failure(f"{argv[0]}: {(done.stderr or done.stdout).strip()[-300:]}")
    return str(done.stdout)


def etcd_settings() -> dict[str, str]:
    """The variables of etcd and etcdctl."""
    with open(ETCD_ENVIRONMENT_FILE, encoding="utf-8") as file:
        return dict(line.strip().split("=", 1) for line in file if line.startswith("ETCD"))


def etcdctl(*arguments: str) -> str:
    """Ask this node's member."""
    client = {name: value for name, value in etcd_settings().items() if name.startswith("ETCDCTL_")}
    return output("etcdctl", "--command-timeout=3s", *arguments, env={**os.environ, **client})


def psql(port: int, statement: str) -> str:
    """Ask this node's PostgreSQL."""
    options = ("--no-psqlrc", "--no-align", "--tuples-only", "--host=/run/postgresql", "--username=postgres")
    return output("psql", *options, f"--port={port}", f"--command={statement}", seconds=10)


def _patroni_keys(ask: Callable[..., str], scope: str) -> Document:
    prefix = f"/service/{scope}/"
    answer = json.loads(ask("get", prefix + "sync", "--write-out=json"))
    values = {name: ask("get", prefix + name, "--print-value-only").strip() or "{}" for name in ("sync", "status")}
    sync = json.loads(values["sync"])
    return {
        "revision": answer["header"]["revision"],
        "leader": sync.get("leader") or "",
        "synchronous": [name for name in (sync.get("sync_standby") or "").split(",") if name],
        "leader_lsn": json.loads(values["status"]).get("optime", 0),
    }


def _rehearse(scope: str) -> Document:
    """Force a new cluster on a copy of the data, without a network.

    A member that has started without a quorum answers no client. This also shows that the data is usable.
    """
    settings = etcd_settings()
    with tempfile.TemporaryDirectory(prefix="ha-mail-etcd-", dir="/var/tmp") as folder:
        shutil.copytree(f"{settings['ETCD_DATA_DIR']}/member", f"{folder}/data/member", ignore=_skip_preallocated)
        argv = ["unshare", "--net", "timeout", str(REHEARSAL_SECONDS + 30), "etcd", "--force-new-cluster"]
        argv += [f"--name={settings['ETCD_NAME']}", "--data-dir=data", "--listen-peer-urls=unix://peer:0"]
        argv += ["--listen-client-urls=unix://client:0", "--advertise-client-urls=unix://client:0"]
        with subprocess.Popen(argv, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:

            def ask(*arguments: str) -> str:
                return output("etcdctl", "--endpoints=unix://client:0", "--command-timeout=2s", *arguments, cwd=folder)

            try:
                deadline = time.monotonic() + REHEARSAL_SECONDS
                while server.poll() is None and time.monotonic() < deadline:
                    try:
                        return _patroni_keys(ask, scope)
                    except Failure:
                        time.sleep(0.5)
                raise Failure("etcd does not start from a copy of its data")
            finally:
                server.terminate()


def _skip_preallocated(_folder: str, names: Sequence[str]) -> list[str]:
    return [name for name in names if name.endswith(".tmp")]


def read_etcd(scope: str) -> Document:
    """`voters` is empty without a quorum. `error` replaces the rest if the member's data is unusable."""
    try:
        members = json.loads(etcdctl("member", "list", "--write-out=json"))["members"]
        voters = [one["name"] for one in members if one.get("clientURLs") and not one.get("isLearner")]
        return {"voters": voters, **_patroni_keys(etcdctl, scope)}
    except Failure:
        pass
    try:
        return {"voters": [], **_rehearse(scope)}
    except (Failure, OSError) as error:
        return {"voters": [], "error": str(error)}


def read_postgresql(port: int) -> Document:
    """The position of this copy of the directory, or `error`."""
    try:
        return dict(json.loads(psql(port, POSITION)))
    except Failure as error:
        return {"error": str(error)}


def is_running(address: str, agent_port: int) -> bool:
    """Whether a node's agent answers, and does not report the node as fenced."""
    try:
        with socket.create_connection((address, agent_port), timeout=CONNECT_SECONDS) as connection:
            connection.sendall(b"lost-nodes\n")
            reply = connection.recv(65536)
    except OSError:
        return False
    return b'"fenced": true' not in reply


def read_node(lost: Mapping[str, str], agent_port: int) -> Document:
    """What every survivor reports. `lost` has the address of each lost node."""
    record: Document = {"recoveries": [], "missing": []}
    if os.path.exists(RECORD_FILE):
        with open(RECORD_FILE, encoding="utf-8") as file:
            record = json.load(file)
    return {
        "member": os.path.exists("/etc/ha-mail/tls/node.crt") and not os.path.exists(FENCED_FILE),
        "record": record,
        "reaches": [name for name, address in lost.items() if is_running(address, agent_port)],
    }


def _advice(scope: str) -> str:
    with contextlib.suppress(Failure, ValueError):
        if json.loads(etcdctl("get", f"/service/{scope}/config", "--print-value-only")).get("synchronous_mode_strict"):
            return (
                "With synchronous_mode_strict a commit waits for a replica. If none is left, switch that off until the "
                f'next mail.ha.site: run "{" ".join(PATRONICTL)} edit-config --force -s synchronous_mode_strict=false" '
                "there"
            )
    return 'See "journalctl -u patroni" there'


def take_over(name: str, lost: Sequence[str], scope: str, port: int, seconds: float) -> tuple[str, bool]:
    """Make `name`, which is this node, the leader unless a survivor leads. Return the leader, and whether it is new.

    Patroni does not promote a replica that cannot prove that it has every commit, so the failover is a manual one.
    """
    prefix = f"/service/{scope}/"
    deadline, changed, reason = time.monotonic() + seconds, False, "no attempt"
    while time.monotonic() < deadline:
        try:
            leader = etcdctl("get", prefix + "leader", "--print-value-only").strip()
            if leader in lost or leader == "(deposed)":
                # etcd has renewed their leases at its start.
                for key in ("leader", *(f"members/{node}" for node in lost)):
                    etcdctl("del", prefix + key)
                changed = True
            elif leader == name:
                for statement in (MARK_RECOVERY, RECONNECT_BACKUPS):
                    psql(port, statement)
                return leader, changed
            elif leader:
                # Patroni elects another survivor only if that has every confirmed commit. The key alone proves
                # nothing, because it outlives a stopped Patroni.
                if psql(port, STREAMING).strip():
                    return leader, changed
                reason = f"etcd names {leader} as the leader, and {name} does not stream from it"
            else:
                changed = True
                reason = output(*PATRONICTL, "failover", scope, f"--candidate={name}", "--force", seconds=40).strip()
        except Failure as error:
            reason = str(error)
        time.sleep(1)
    raise Failure(
        f"PostgreSQL on {name} takes no writes after {seconds:g} s, expected it to lead ({reason}). "
        f"{_advice(scope)}, and run mail.ha.recover_quorum again."
    )
