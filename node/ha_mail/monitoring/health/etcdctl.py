"""What etcdctl prints about a healthy cluster, from etcd's JSON gateway over kept connections."""

import json
import os
import urllib.parse
from typing import Any

from ha_mail import Problem, etcd

# The gateway writes these as strings, and etcdctl as numbers.
INTEGERS = {"ID", "member_id", "leader", "raftTerm", "raftIndex", "raftAppliedIndex", "dbSize", "dbSizeInUse"}
COMMANDS = (["member", "list"], ["alarm", "list"], ["endpoint", "status"], ["endpoint", "health"])


def _with_integers(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: int(item) if key in INTEGERS else _with_integers(item) for key, item in value.items()}
    return [_with_integers(item) for item in value] if isinstance(value, list) else value


class Etcdctl:
    """For one thread at a time."""

    def __init__(self) -> None:
        self._clients: dict[str, etcd.Client] = {}

    def output(self, command: list[str], environment: dict[str, str]) -> str:
        """The output of one of COMMANDS. Raises EtcdError or Problem unless all endpoints answer without an alarm."""
        urls = environment["ETCDCTL_ENDPOINTS"].split(",")
        for url in urls:
            # A kept connection would hide a member that accepts no new ones. The other commands reuse these.
            if url not in self._clients or command == ["endpoint", "health"]:
                directory = os.path.dirname(environment["ETCDCTL_CERT"])
                self._clients[url] = etcd.Client([urllib.parse.urlsplit(url).netloc], directory)
        answer: object
        match command:
            case ["member", "list"]:
                answer = self._clients[urls[0]].request("cluster/member/list", {"linearizable": True})
            case ["alarm", "list"]:
                answer = self._clients[urls[0]].request("maintenance/alarm", {"action": "GET"})
                if answer.get("alarms"):
                    raise Problem("etcd has an alarm.")
            case ["endpoint", "status"]:
                answer = [{"Endpoint": url, "Status": self._status(url)} for url in urls]
            case _:
                for url in urls:
                    self._status(url)
                    # As in etcdctl: this read needs a quorum.
                    self._clients[url].request("kv/range", {"key": etcd.encode("health")})
                answer = [{"endpoint": url, "health": True} for url in urls]
        return json.dumps(_with_integers(answer))

    def _status(self, url: str) -> etcd.Message:
        status = self._clients[url].request("maintenance/status", {})
        if status.get("errors"):  # alarms, or no leader
            raise Problem(f"{url} reports errors.")
        return status
