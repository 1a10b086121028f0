"""The plan after a lost majority: who serves each seat, what is announced, and the way back."""

import json
import random

import pytest

from ansible_collections.mail.ha.plugins.module_utils._store import surviving_copies
from ansible_collections.mail.ha.plugins.plugin_utils._store import mail_recovery, placement_plan
from ansible_collections.mail.ha.plugins.plugin_utils._store.mail_recovery import Site
from ansible_collections.mail.ha.plugins.plugin_utils._store.seat_pairs import seat_pairs

PLACEMENT = {"serial": 1, "mailservers": ["a", "b", "c"], "seats": {"s1": ["a", "c"], "s2": ["b", "a"]}}
SAVED = 600
BACKUP = {"ops": {"saved": "1970-01-01T00:10:00+00:00", "archive": {"times": ["1970-01-01 00:11"]}}}


def report(copies, placement=None, **others):
    """:param copies: {seat: the time until which it is complete}"""
    placement = placement or PLACEMENT
    return {
        "placement": placement,
        "written": 0,
        "applied": {"seats": placement["seats"]},
        "seats": {seat: {"filled": True, "complete_until": until} for seat, until in copies.items()},
        "requests": [],
        "unrestored": {},
        "queues": {},
        **others,
    }


def planned(survivor, **site):
    return mail_recovery.plan({"c": survivor}, Site(["a", "b"], **site))


def summary(plan):
    return {name: (seat["source"], seat["lost_since"]) for name, seat in plan["seats"].items()}


def test_a_seat_without_a_holder_comes_from_an_additional_copy_before_the_backup():
    plan = planned(report({"s1": 1000}), backup_hosts=["ops"], backups=BACKUP)
    assert summary(plan) == {"s1": ("holder", 1000), "s2": ("backup", SAVED)}
    assert plan["placement"]["seats"] == {"s1": ["a", "c"], "s2": ["c", "b"]}
    assert "backup on ops" in plan["text"] and "changes after 1970-01-01 00:10:00 UTC" in plan["text"]
    assert "moved to another folder while that backup ran" in plan["text"]
    plan = planned(report({"s1": 1000, "s2": 990}), backup_hosts=["ops"], backups=BACKUP)
    assert summary(plan)["s2"] == ("additional copy", 990)


@pytest.mark.parametrize(
    ("site", "expected", "said"),
    [
        ({}, "journal", "there is no backup. c serves them EMPTY"),
        ({"backup_hosts": ["ops"]}, "journal", "mail.ha.restore -e what=seats"),
        ({"backup_hosts": ["ops"], "backups": {"ops": {"archive": {"times": []}}}}, "journal", "there is no backup"),
        ({"backup_hosts": ["ops"], "backups": {"ops": {"archive": {"times": ["x"]}}}}, "backup", "any of their mail"),
    ],
)
def test_without_a_complete_backup_anything_may_be_lost(site, expected, said):
    plan = planned(report({"s1": 1000}), **site)
    assert summary(plan)["s2"] == (expected, 0) and said in plan["text"]


def test_a_copy_that_has_served_since_does_not_hide_what_it_lacked():
    requests = [{"seat": "s1", "since": 10, "until": 20}, {"seat": "s1", "since": 800, "until": 1010}]
    queues = {"a": {"copies": 2, "last_heard": 1000}}
    assert summary(planned(report({"s1": 5000}, queues=queues)))["s1"] == ("holder", 1000)
    assert summary(planned(report({"s1": 5000}, queues=queues, requests=requests)))["s1"] == ("holder", 800)


def test_an_interrupted_restore_is_repeated_and_a_later_backup_promises_nothing():
    placement = planned(report({"s1": 1000}))["placement"]
    for lost_at, since in ((SAVED + 1, SAVED), (SAVED - 1, 0)):
        survivor = report({"s1": 5000, "s2": 5000}, placement, unrestored={"s2": lost_at})
        plan = planned(survivor, backup_hosts=["ops"], backups=BACKUP)
        assert summary(plan)["s2"] == ("backup", since) and plan["placement"] == placement


@pytest.mark.parametrize(
    ("lost", "uncopied", "may_lose"),
    [(["a"], 0, False), (["a"], 30, True), (["a"], None, True), (["a", "b"], 0, True)],
)
def test_a_queue_is_complete_only_if_every_copy_survives(lost, uncopied, may_lose):
    reports = {name: report({"s1": 1, "s2": 1}) for name in "bc" if name not in lost}
    plan = mail_recovery.plan(reports, Site(lost, uncopied_seconds=uncopied))
    [line] = [line for line in plan["text"].splitlines() if line.startswith("queue of a")]
    assert plan["queues"]["a"]["may_lose"] is may_lose and ("LOST" in line) is may_lose


def test_without_any_mail_server_the_refusal_names_the_restore():
    assert "what=all" in mail_recovery.plan({}, Site(["a", "b", "c"]))["refusals"][0]


def site_run(seats, nodes, placement, hosts, **more):
    pairs = seat_pairs(seats, nodes, [""] * len(nodes), placement | more)
    reports = {name: report({}, placement) for name in nodes}
    holders = {seat["name"]: seat["holders"] for seat in pairs}
    return placement_plan.plan(reports, holders, nodes, hosts, placement_plan.PLACING)


def test_any_loss_ends_with_every_seat_on_a_survivor_and_rebuilds_lead_back():
    draw = random.Random(87)
    for _round in range(300):
        nodes = list("abcde"[: draw.randint(3, 5)])
        seats = [
            {"name": f"s{number}", **({"holders": draw.sample(nodes, 2)} if draw.random() < 0.3 else {})}
            for number in range(6)
        ]
        regular = {seat["name"]: seat["holders"] for seat in seat_pairs(seats, nodes, [""] * len(nodes))}
        placement = {"serial": 1, "mailservers": nodes, "seats": regular}
        lost = draw.sample(nodes, draw.randint(1, len(nodes) - 1))
        copies = {
            name: {
                seat: draw.randint(1, 999)
                for seat in regular
                if draw.random() < (0.8 if name in regular[seat] else 0.2)
            }
            for name in nodes
            if name not in lost
        }
        plan = mail_recovery.plan({name: report(its, placement) for name, its in copies.items()}, Site(lost))
        stored = plan["placement"]
        for name, seat in plan["seats"].items():
            assert seat["node"] in copies and seat["node"] in stored["seats"][name]
            if seat["source"] != "intact":
                assert seat["lost_since"] <= copies[seat["node"]].get(name, 0)
                assert (seat["source"] == "journal") == all(name not in its for its in copies.values())
        again = mail_recovery.plan({name: report(its, stored) for name, its in copies.items()}, Site(lost))
        assert again["placement"] == stored

        rebuild = site_run(seats, nodes, stored, lost[:1])
        assert (rebuild["placement"], rebuild["refusals"]) == (stored, [])
        back = site_run(seats, nodes, stored, nodes, is_returning=True)
        assert back["placement"]["seats"] == regular and "regular" not in back["placement"] and not back["refusals"]


def test_the_report_trusts_only_the_state_of_the_mounted_disk(tmp_path):
    def write(path, text):
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)

    state = {"s1": {"filled": True, "complete_until": 7}}
    write("etc/ha-mail/replicator.json", json.dumps({"seats": PLACEMENT["seats"], "mark": "/srv/mail/.copy"}))
    with pytest.raises(FileNotFoundError):
        surviving_copies.read(str(tmp_path))
    write("srv/mail/.replication/seats.json", json.dumps({"mark": "old", "seats": state}))
    for name in (".heard", "4dAAAAAA"):
        write(f"var/lib/ha-mail-queue-journal/copies/a.x.0123456789abcdef/{name}", "")
    for mark, expected in (("old", state), ("new", {})):
        write("srv/mail/.copy", f"{mark}\n")
        found = surviving_copies.read(str(tmp_path))
        assert found["seats"] == expected and found["queues"]["a.x"]["copies"] == 1


def test_a_glusterfs_volume_without_most_bricks_is_refused_with_the_way_out():
    (refusal,) = planned(report({}), is_shared=True, bricks=["a", "b", "c"])["refusals"]
    assert "bricks of a and b lost" in refusal and "Do not erase the disk of c" in refusal
    assert '"A shared store"' in refusal and "what=all" not in refusal, "the brick is newer than any backup"
    assert "mail.ha.restore -e what=all" in planned(report({}), is_shared=True, bricks=["a", "b"])["refusals"][0]
    for bricks in (["a", "c", "d"], []):
        assert not planned(report({}), is_shared=True, bricks=bricks)["refusals"]
