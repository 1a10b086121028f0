"""The seeded schedule: rounds of one or two faults. Pure; the same seed, kinds and layout give the same rounds."""

import dataclasses
import itertools
import random
from collections.abc import Iterator, Sequence

UNITS = {
    "dovecot": "dovecot",
    "replicator": "ha-mail-replicator",
    "tunnel": "ha-mail-replicator-tunnel",
    "journal": "ha-mail-queue-journal",
    "postfix": "postfix",
    "keepalived": "keepalived",
    "postgresql": "patroni",
    "etcd": "etcd",
    "haproxy": "haproxy",
}
DAEMON_KINDS = tuple(f"{daemon}-{how}" for daemon in UNITS for how in ("killed", "frozen"))
# While one of these lasts, the node runs no command.
NODE_DOWN = ("node-frozen", "power-cut", "power-cut-all", "empty-disk", "rollback")
# Grey failures. A stall hits a mail server, and no two of a round hit the same one.
STALL_KINDS = ("node-paused", "node-paused-repeatedly", "cpu-short", "slow-fsync", "packet-loss", "node-flapping")
BALANCER_KINDS = ("lb-paused", "lb-paused-repeatedly")
FLIP_KINDS = ("message-flipped", "index-flipped", "log-flipped")
GREY_KINDS = (*STALL_KINDS, *BALANCER_KINDS, *FLIP_KINDS, "two-promotions")
# A round has at most one of each of these two groups: two destructive faults could destroy every copy of old mail.
DESTRUCTIVE = ("empty-disk", "rollback", "files-removed", *FLIP_KINDS)
PLAYBOOKS = ("maintenance", "account-moved", "account-renamed", "new-owner")
SITE_POWER_KINDS = (
    "site-powered-off",
    "site-destroyed",
    "site-back-without-line",
    "site-lost-in-rejoin",
    "site-dying",
)
LINE_KINDS = ("site-line-cut", "site-line-cut-long")
POWER_KINDS = ("power-cut", "power-cut-all", "empty-disk", "rollback", *SITE_POWER_KINDS)
# In a round of its own.
QUORUM_KINDS = ("quorum-lost",)
NEED_DISKS = (*POWER_KINDS, *QUORUM_KINDS, "disk-full", "slow-fsync", *FLIP_KINDS)
NEED_SCRUB = ("files-removed", *FLIP_KINDS)
STORE_KINDS = ("link-cut", "node-isolated", *NODE_DOWN, "files-removed", "disk-full")
KINDS = (*DAEMON_KINDS, *STORE_KINDS, "database-lag", *PLAYBOOKS)

MONITORING_UNITS = {
    "health": "ha-mail-health",
    "exporter": "prometheus-node-exporter",
    "prober": "ha-mail-prober",
    "verdict": "ha-mail-verdict",
    "prometheus": "prometheus",
    "alertmanager": "prometheus-alertmanager",
}
INTERNET_UNITS = {
    "rspamd": "rspamd",
    "senders": "ha-mail-senders",
    "valkey": "ha-mail-valkey",
    "unbound": "unbound",
    "postsrsd": "postsrsd",
}
INTERNET_KINDS = tuple(f"{daemon}-{how}" for daemon in INTERNET_UNITS for how in ("killed", "frozen"))
ARCHIVE_UNITS = {"archiver": "ha-mail-archive"}
ARCHIVE_KINDS = ("archiver-killed", "archiver-frozen", "archive-destroyed")
IMPORT_KINDS = ("importer-killed", "import-stage-destroyed", "old-server-killed")
CHECKER_UNITS = {"checker": "ha-mail-vrrp-checker"}
CHECKER_KINDS = ("checker-killed", "checker-frozen")
LMTP_UNITS = {"lmtp": "ha-mail-lmtp-tunnel"}
LMTP_KINDS = ("lmtp-killed", "lmtp-frozen")
GUARD_UNITS = {"guard": "ha-mail-spam-guard"}
GUARD_KINDS = ("guard-killed", "guard-frozen")
RELAY_KINDS = ("relay-killed", "all-relays-killed")
HELP_DESK_KINDS = ("account-locked",)
ALL_UNITS = UNITS | MONITORING_UNITS | INTERNET_UNITS | ARCHIVE_UNITS | CHECKER_UNITS | LMTP_UNITS | GUARD_UNITS
OBSERVER_KINDS = tuple(f"{daemon}-{how}" for daemon in MONITORING_UNITS for how in ("killed", "frozen"))
# Each has a round to itself, because a second fault would rightly make the node withhold its remedy.
REMEDY_KINDS = ("dovecot-hung", "postfix-hung", "haproxy-hung", "postfix-drained")
MONITORING_KINDS = (*OBSERVER_KINDS, *REMEDY_KINDS)
# These hit whichever node leads the database, one at a time, and last until another one does.
LEADER_KINDS = ("leader-isolated", "leader-patroni-frozen")
# These hit whichever of two sites is active, each in a round of its own.
SITE_KINDS = (
    "site-switch",
    "site-switch-killed",
    *SITE_POWER_KINDS,
    "site-frozen",
    *LINE_KINDS,
    "witness-lost",
    "both-sites-written",
)
ALL_KINDS = (
    *KINDS,
    *INTERNET_KINDS,
    *MONITORING_KINDS,
    *LEADER_KINDS,
    *ARCHIVE_KINDS,
    *IMPORT_KINDS,
    *CHECKER_KINDS,
    *LMTP_KINDS,
    *GUARD_KINDS,
    *RELAY_KINDS,
    *HELP_DESK_KINDS,
    *GREY_KINDS,
    *SITE_KINDS,
    *QUORUM_KINDS,
)
# These take too long for a run that has not named them, reconfigure the lab, or need a recent release.
ON_REQUEST = ("site-line-cut-long", "site-dying", *RELAY_KINDS, *HELP_DESK_KINDS, *QUORUM_KINDS)
# No two of one group share a round.
EXCLUSIVE = (
    DESTRUCTIVE,
    PLAYBOOKS,
    REMEDY_KINDS,
    LEADER_KINDS,
    ARCHIVE_KINDS,
    IMPORT_KINDS,
    CHECKER_KINDS,
    RELAY_KINDS,
    HELP_DESK_KINDS,
)
# A remedy takes over a minute, so these many ordinary rounds precede each pair of monitoring's rounds.
ORDINARY_ROUNDS = 5
# Most site rounds change the active site, so the second one hits the other site.
SITE_ROUNDS = 2
GREY_ROUNDS = 3


@dataclasses.dataclass(frozen=True)
class Fault:
    """`choice` seeds whatever else the fault has to choose: a peer, an account, files."""

    kind: str
    node: str
    choice: int

    def __str__(self) -> str:
        return self.kind if self.node == "" else f"{self.kind} {self.node}"


@dataclasses.dataclass(frozen=True)
class Step:
    """Wait for `after_seconds`, then inject or heal a fault."""

    after_seconds: float
    action: str
    fault: Fault


def draw_round(rng: random.Random, faults: list[Fault]) -> list[Step]:
    """The steps for one or two faults, in an order in which each step finds its node able to run it."""

    def step(action: str, fault: Fault, shortest: float, longest: float) -> Step:
        return Step(round(rng.uniform(shortest, longest), 1), action, fault)

    if len(faults) == 1:
        return [step("inject", faults[0], 3, 7), step("heal", faults[0], 3, 12)]
    first, second = faults
    same_node = first.node == second.node or "power-cut-all" in (first.kind, second.kind)
    if same_node and first.kind in NODE_DOWN:
        first, second = second, first
    # The second fault hits while the cluster recovers from the first.
    in_turn = (same_node and first.kind in NODE_DOWN) or rng.random() < 0.2
    if in_turn and first.kind not in PLAYBOOKS:
        return [
            step("inject", first, 3, 7),
            step("heal", first, 3, 10),
            step("inject", second, 0, 8),
            step("heal", second, 3, 10),
        ]
    healing = rng.sample([first, second], 2)
    healing.sort(key=lambda fault: (fault.kind in PLAYBOOKS, same_node and fault.kind not in NODE_DOWN))
    return [
        step("inject", first, 3, 7),
        step("inject", second, 1, 8),
        step("heal", healing[0], 3, 10),
        step("heal", healing[1], 0, 5),
    ]


def rounds(seed: int, kinds: Sequence[str], nodes: dict[str, list[str]]) -> Iterator[list[Step]]:
    """Endless rounds. Optional features have their own decks, so a seed always gives the same ordinary rounds.

    `nodes` has the nodes of each daemon in ALL_UNITS; faults of the store hit those of dovecot. Under `lb` it has
    the load balancers that are no mail servers.
    """
    optional = (INTERNET_KINDS, OBSERVER_KINDS, REMEDY_KINDS, LEADER_KINDS, ARCHIVE_KINDS, CHECKER_KINDS, LMTP_KINDS)
    outbound = GUARD_KINDS + RELAY_KINDS
    decks = [
        (deal_rounds(seed, chosen, nodes), count)
        for group, count in (
            (KINDS, ORDINARY_ROUNDS),
            *((group, 1) for group in (*optional, outbound, HELP_DESK_KINDS)),
        )
        if (chosen := [kind for kind in kinds if kind in group])
    ]
    # Right after the ordinary rounds, so that a run of five minutes reaches them.
    if chosen := [kind for kind in kinds if kind in GREY_KINDS]:
        decks.insert(int(bool(set(kinds) & set(KINDS))), (deal_grey_rounds(seed, chosen, nodes), GREY_ROUNDS))
    # First, while the bulk copy is under way.
    if chosen := [kind for kind in kinds if kind in IMPORT_KINDS]:
        decks.insert(0, (deal_rounds(seed, chosen, nodes), len(chosen)))
    if chosen := [kind for kind in kinds if kind in SITE_KINDS]:
        decks.insert(0, (deal_site_rounds(seed, chosen), SITE_ROUNDS))
    if chosen := [kind for kind in kinds if kind in QUORUM_KINDS]:
        decks.append((deal_site_rounds(seed, chosen), 1))
    for deck, count in itertools.cycle(decks):
        yield from itertools.islice(deck, count)


def deal_site_rounds(seed: int, kinds: Sequence[str]) -> Iterator[list[Step]]:
    """One fault a round. It lasts for as long as its injector needs, so no pause precedes its healing."""
    rng = random.Random(seed)
    while True:
        for kind in rng.sample(kinds, len(kinds)):
            fault = Fault(kind, "", rng.randrange(1 << 30))
            yield [Step(round(rng.uniform(8, 12), 1), "inject", fault), Step(0, "heal", fault)]


def deal_grey_rounds(seed: int, kinds: Sequence[str], nodes: dict[str, list[str]]) -> Iterator[list[Step]]:
    """One or two grey failures a round. `two-promotions` is alone, because it needs every other node."""
    rng = random.Random(f"{seed} grey")

    def deal(kind: str, taken: str = "") -> Fault:
        deck.remove(kind)
        candidates = nodes["lb"] if kind in BALANCER_KINDS else nodes["dovecot"] if kind in STALL_KINDS else [""]
        node = rng.choice([name for name in candidates if name != taken] or [""])
        return Fault(kind, node, rng.randrange(1 << 30))

    def go_together(*pair: str) -> bool:
        return "two-promotions" not in pair and not any(
            set(pair) <= set(group) for group in (DESTRUCTIVE, BALANCER_KINDS, pair[:1])
        )

    while True:
        deck = rng.sample(kinds, len(kinds))
        while deck:
            faults = [deal(deck[0])]
            partners = [kind for kind in deck if go_together(faults[0].kind, kind)]
            if partners and rng.random() < 0.5:
                faults.append(deal(partners[0], faults[0].node))
            # Longer than other faults, because a slow node does its harm over time.
            yield [
                dataclasses.replace(step, after_seconds=step.after_seconds + 10)
                if step.action == "heal" and step.fault.kind in ("cpu-short", "slow-fsync", "packet-loss")
                else step
                for step in draw_round(rng, faults)
            ]


def deal_rounds(seed: int, kinds: Sequence[str], nodes: dict[str, list[str]]) -> Iterator[list[Step]]:
    """Kinds are dealt from a shuffled deck, so each comes up before any comes up often."""
    rng = random.Random(seed)
    deck: list[str] = []

    def deal(kind: str) -> Fault:
        deck.remove(kind)
        daemon = kind.rpartition("-")[0] if kind in DAEMON_KINDS + MONITORING_KINDS + CHECKER_KINDS else "dovecot"
        candidates = nodes["archiver" if kind in ARCHIVE_KINDS else daemon]
        everywhere = kind in ("power-cut-all", "database-lag", "account-moved", "account-renamed", "new-owner")
        has_node = not everywhere and kind not in LEADER_KINDS + IMPORT_KINDS + RELAY_KINDS + HELP_DESK_KINDS
        return Fault(kind, rng.choice(candidates) if has_node else "", rng.randrange(1 << 30))

    while kinds:
        if not deck:
            deck = rng.sample(kinds, len(kinds))
            # Otherwise the many daemons would take most of a short run.
            for kind in kinds:
                if kind in STORE_KINDS and set(kinds) >= set(DAEMON_KINDS):
                    deck.insert(rng.randrange(len(deck)), kind)
        faults = [deal(deck[0])]
        partners = [
            kind for kind in deck if not any({kind, faults[0].kind} <= set(group) for group in (*EXCLUSIVE, [kind]))
        ]
        if partners and rng.random() < 0.65:
            faults.append(deal(partners[0]))
        yield draw_round(rng, faults)
