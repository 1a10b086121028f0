"""Patroni's keys in etcd and the votes beside them. The formats are those of Patroni 4.0 (patroni/dcs/etcd3.py)."""

import dataclasses
import json
import math
from typing import Any

from ha_mail.etcd import Client, Message, decode, encode

COOLDOWN_SECONDS = 600
LEADER, SYNC, CONFIG, MEMBERS = "leader", "sync", "config", "members/"
# Below Patroni's prefix, so that one request reads everything. Patroni ignores keys that it does not know.
VOTES, COOLDOWN = "ha-mail/votes/", "ha-mail/cooldown"
# The value of the leader's key between the deposal and the end of its lease. No host can have this name.
DEPOSED = "(deposed)"


@dataclasses.dataclass(frozen=True)
class Key:
    """`revision` is etcd's mod_revision, which is 0 for a key that does not exist."""

    value: str = ""
    revision: int = 0
    lease: str = ""


@dataclasses.dataclass(frozen=True)
class View:
    """All keys of the cluster at one revision."""

    keys: dict[str, Key]

    def key(self, name: str) -> Key:
        """A key by its name below the prefix."""
        return self.keys.get(name, Key())

    def _document(self, name: str) -> dict[str, Any]:
        try:
            document = json.loads(self.key(name).value)
        except ValueError:
            return {}
        return document if isinstance(document, dict) else {}

    @property
    def leader(self) -> str:
        """The name of the leader, or nothing."""
        return self.key(LEADER).value

    @property
    def standbys(self) -> list[str]:
        """The leader gets no commit confirmed without at least one of these members."""
        sync = self._document(SYNC)
        if not self.leader or sync.get("leader") != self.leader:
            return []
        return [name.strip() for name in str(sync.get("sync_standby") or "").split(",") if name.strip()]

    @property
    def can_fail_over(self) -> bool:
        """Whether Patroni would promote a member that has every confirmed commit."""
        config = self._document(CONFIG)
        return bool(
            self.standbys
            and self.key(LEADER).lease
            and config.get("synchronous_mode")
            and not config.get("pause")
            and not config.get("standby_cluster")
        )

    @property
    def is_unanimous(self) -> bool:
        """Whether all standbys have voted against this term of the leader."""
        term = str(self.key(LEADER).revision)
        return self.can_fail_over and all(self.key(VOTES + name).value == term for name in self.standbys)

    def timeline(self, name: str) -> int:
        """PostgreSQL's timeline on a member, or 0 if it has reported none."""
        timeline = self._document(MEMBERS + name).get("timeline")
        return timeline if isinstance(timeline, int) else 0


class Cluster:
    """Each method raises EtcdError if its result is unknown."""

    def __init__(self, client: Client, scope: str) -> None:
        self._client, self._prefix = client, f"/service/{scope}/"

    def _key(self, name: str) -> str:
        return encode(self._prefix + name)

    def read(self) -> View:
        """A linearizable read."""
        answer = self._client.request("kv/range", {"key": self._key(""), "range_end": encode(self._prefix[:-1] + "0")})
        return View(
            {
                decode(item["key"]).removeprefix(self._prefix): Key(
                    decode(item.get("value", "")), int(item["mod_revision"]), item.get("lease", "")
                )
                for item in answer.get("kvs", [])
            }
        )

    def grant(self, seconds: float) -> str:
        """Create a lease and return its id. Success proves that a majority of etcd's members can write to disk."""
        return str(self._client.request("lease/grant", {"TTL": math.ceil(seconds)})["ID"])

    def vote(self, name: str, term: int, lease: str) -> None:
        """Declare that the member has fenced the leader whose key has the revision `term`."""
        self._client.request("kv/put", {"key": self._key(VOTES + name), "value": encode(str(term)), "lease": lease})

    def revoke(self, lease: str) -> None:
        """End a lease and delete its keys. Unlike a deletion, this also stops a write that is still on its way."""
        self._client.request("lease/revoke", {"ID": lease}, tolerate_not_found=True)

    def depose(self, view: View) -> bool:
        """Take the leader's name out of its key, unless something that the decision depends on has changed.

        The key stays until the caller revokes its lease. If it were deleted, the leader could go on renewing the lease
        and trust a cached key: after a partition, Patroni then promotes its PostgreSQL a second time.
        """
        revisions = {name: view.key(name).revision for name in (LEADER, SYNC, CONFIG)}
        revisions |= {VOTES + name: view.key(VOTES + name).revision for name in view.standbys} | {COOLDOWN: 0}
        lease = self.grant(COOLDOWN_SECONDS)
        transaction: Message = {
            "compare": [
                {"key": self._key(name), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
                for name, revision in revisions.items()
            ],
            "success": [
                {"request_put": {"key": self._key(LEADER), "value": encode(DEPOSED), "lease": view.key(LEADER).lease}},
                # A living leader may be about to drop its fenced standbys and confirm commits alone. It must first
                # record that in this key, on condition of the revision that it has read, which is now outdated.
                {"request_put": {"key": self._key(SYNC), "value": encode(view.key(SYNC).value)}},
                {"request_put": {"key": self._key(COOLDOWN), "value": encode(view.leader), "lease": lease}},
            ],
        }
        return bool(self._client.request("kv/txn", transaction).get("succeeded"))

    def rearm(self) -> bool:
        """End the cooldown; return whether there was one."""
        return bool(int(self._client.request("kv/deleterange", {"key": self._key(COOLDOWN)}).get("deleted", 0)))
