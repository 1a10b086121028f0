"""Two sites in memory: the real daemons' decisions and the real switch, with a simulated etcd, kernel and clock."""

import types

from ha_mail import Problem, site
from ha_mail.etcd import EtcdError, decode, encode
from ha_mail.site import Mode
from ha_mail.sites import permission, switch
from ha_mail.sites.record import Joined, Phase, Record, Step
from ha_mail.sites.settings import Settings, Site
from ha_mail.sites.store import JOINED, RECORD, Store

SITES = {
    name: Site(name, nodes, nodes, {"seat01": f"10.0.{number}.201"}, [f"192.0.2.{number}"])
    for number, (name, nodes) in enumerate({"a": {"a1": "", "a2": ""}, "b": {"b1": ""}}.items())
}


class Killed(Exception):
    pass


class Etcd:
    def __init__(self):
        self.keys, self.revision = {}, 0

    def put(self, name, value):
        self.revision += 1
        self.keys[name] = (value, self.revision)

    def matching(self, request):
        start = decode(request["key"])
        end = decode(request["range_end"]) if "range_end" in request else start + "\0"
        return [name for name in self.keys if start <= name < end]

    def transaction(self, body):
        if any(self.keys.get(decode(one["key"]), ("", 0))[1] != one["mod_revision"] for one in body.get("compare", [])):
            return {}
        responses = []
        for operation in body["success"]:
            [(kind, request)] = operation.items()
            if kind == "request_put":
                self.put(decode(request["key"]), decode(request["value"]))
            elif kind == "request_delete_range":
                self.keys = {name: key for name, key in self.keys.items() if name not in self.matching(request)}
            else:
                found = [
                    {"key": encode(name), "value": encode(self.keys[name][0]), "mod_revision": self.keys[name][1]}
                    for name in self.matching(request)
                ]
                responses.append({"response_range": {"kvs": found}})
        return {"succeeded": True, "responses": responses}


class Kernel:
    def __init__(self, world):
        self.world, self.tickets, self.open_until = world, {}, 0

    def arm(self):
        name = object()
        self.tickets[name] = self.world.now + 20
        return name

    def confirm(self, ticket):
        if ticket not in self.tickets:
            raise Problem("no such set")
        self.open_until = self.tickets[ticket]

    def close(self, far_quota=False):
        self.tickets, self.open_until = {}, 0


class Node:
    def __init__(self, world, name, own):
        self.world, self.name, self.own, self.frozen = world, name, own, False
        self.directory = world.path / name
        (self.directory / "run").mkdir(parents=True)
        self.settings = Settings(
            *(name, SITES[own], SITES["b" if own == "a" else "a"], "nodes.test", "mail.test", {}),
            *(["witness:1"] if world.witness else [], {}, 20, 30, 60, "/srv/mail", "ha-mail"),
            state_dir=str(self.directory),
            state_file=str(self.directory / "run/state.json"),
        )
        self.boot()

    def boot(self):
        for path in (self.directory / "run").iterdir():
            path.unlink()
        self.up, self.kernel = True, Kernel(self.world)
        self.restart()

    def restart(self):
        shared = self.store("witness") if self.world.witness else None
        self.permission = permission.Permission(self.settings, self.store(self.own), shared, self.kernel, self.statuses)

    def power_off(self):
        self.up, self.kernel.open_until = False, 0

    def store(self, place):
        def request(_path, body):
            self.world.before_request()
            if not self.world.reaches(self.own, place):
                raise EtcdError("no answer")
            return self.world.etcd[place].transaction(body)

        return Store(types.SimpleNamespace(request=request))

    def statuses(self, names=None):
        return {
            name: node.status()
            for name, node in self.world.nodes.items()
            if node.up and not node.frozen and self.world.reaches(self.own, node.own) and name in (names or [name])
        }

    def status(self):
        state, copied = self.permission.state, self.world.copied_until
        return {
            "node": self.name,
            "at": self.world.now,
            "mode": Mode.CLOSED if state.mode is Mode.ACTIVE and not state.is_open() else state.mode,
            "epoch": state.epoch,
            "quorum": self.permission.quorum,
            "dns": {},
            "directory": {
                "primary": True,
                "blocked_at": 1,
                "written_by": self.settings.other.name,
                "written_at": copied,
            },
            "mail": {
                "seats_at": "",
                "flushed": ["seat01"] if state.mode is Mode.CLOSING and self.world.drains else [],
                "seats": {"seat01": {"serving": True, "filled": True, "complete_until": copied}},
            },
        }

    def step(self):
        far = self.store(self.settings.other.name).try_read()
        self.permission.other_record = far.record if far else self.permission.other_record
        self.permission.step()
        record = self.permission.record
        if self.permission.state.mode is Mode.PROMOTING:
            self.world.etcd[self.own].keys.pop(JOINED, None)
            deciding = self.store("witness" if self.world.witness else self.own)
            if (seen := deciding.try_read()) and seen.record == record:
                deciding.advance(seen, Record(record.epoch, record.site, Phase.ACTIVE, planned=record.planned))


class World:
    """Site a is active, and b is its standby."""

    def __init__(self, path, monkeypatch, witness):
        self.path, self.witness, self.now, self.cuts = path, witness, 1000.0, set()
        self.copied_until, self.replicates, self.drains = self.now, True, True
        self.requests_left, self.stepping = None, False
        clock = types.SimpleNamespace(time=lambda: self.now, monotonic=lambda: self.now, sleep=self.run)
        for module in (permission, switch):
            monkeypatch.setattr(module, "time", clock)
        monkeypatch.setattr(site, "now", lambda: self.now)
        monkeypatch.setattr("os.fsync", lambda _descriptor: None)
        monkeypatch.setattr(switch, "Nodes", lambda settings: self.api(self.nodes[settings.node]))
        monkeypatch.setattr(Store, "of_site", lambda settings, one: self.nodes[settings.node].store(one.name))
        monkeypatch.setattr(Store, "of_witness", lambda settings: self.nodes[settings.node].store("witness"))
        self.etcd = {place: Etcd() for place in ("a", "b", "witness")}
        self.make_standby(Record(1, "a", Phase.ACTIVE, standby=True))
        self.nodes = {name: Node(self, name, own) for own, one in SITES.items() for name in one.nodes}
        self.run(3)

    def make_standby(self, record):
        for etcd in self.etcd.values():
            etcd.put(RECORD, record.dump())
        self.etcd["b" if record.site == "a" else "a"].put(JOINED, Joined(record.epoch, Step.FOLLOWING).dump())

    def is_up(self, place):
        return place == "witness" or any(node.up for node in self.nodes.values() if node.own == place)

    def reaches(self, source, place):
        def linked(other):
            return self.is_up(other) and frozenset((source, other)) not in self.cuts

        if place == "witness":  # a quorum: its own member and one more
            return linked("witness") or linked("b" if source == "a" else "a")
        return linked(place)

    def cut(self, *places):
        self.cuts.add(frozenset(places))

    def before_request(self):
        if self.requests_left is not None and not self.stepping:
            self.requests_left -= 1
            if self.requests_left < 0:
                raise Killed

    def api(self, caller):
        def attempt(names, _operation, _seconds, epoch):
            for name in names:
                self.before_request()
                self.nodes[name].permission.close(epoch)
            return dict.fromkeys(names)

        return types.SimpleNamespace(statuses=caller.statuses, attempt=attempt)

    def open_sites(self):
        return {node.own for node in self.nodes.values() if node.kernel.open_until > self.now}

    def run(self, seconds):
        end, self.stepping = self.now + seconds, True
        while self.now < end:
            self.now += 1
            if self.replicates and self.is_up("a") and self.reaches("a", "b"):
                self.copied_until = self.now
            for node in self.nodes.values():
                if node.up and not node.frozen:
                    node.step()
                assert len(self.open_sites()) < 2, "both sites are open"
        self.stepping = False

    def switch(self, target, at="b1", killed_after=None, **options):
        self.requests_left, lines = killed_after, []
        try:
            switch.Switch(self.nodes[at].settings, target, switch.Options(**options), lines.append).run()
        finally:
            self.requests_left = None
        return lines

    def power(self, own, on):
        for node in self.nodes.values():
            if node.own == own:
                node.boot() if on else node.power_off()
