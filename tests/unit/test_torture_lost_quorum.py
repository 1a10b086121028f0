"""The fault `quorum-lost` of `make torture`: its steps, and that its verdict excuses only what was announced."""

import itertools
import json
from unittest import mock

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._store import mail_recovery
from tests.torture import archive, lost_quorum, run, schedule, verdict
from tests.torture.exceptions import Exceptions
from tests.torture.lab import LabError

TOKEN, BACKUP, BACKUP_ENDED, CUT = "anna-1", 60, 80, 100


def announcement(is_archived=True):
    """What the product says. mail3 has seat `kept` until 95, and seat `restored` comes from the backup."""
    placement = {"serial": 1, "mailservers": [], "seats": {"kept": ["mail1", "mail3"], "restored": ["mail1", "mail2"]}}
    report = {"placement": placement, "written": 0, "requests": [], "unrestored": {}, "queues": {}}
    report["seats"] = {"kept": {"filled": True, "complete_until": 95}}
    backups = {"ops1": {"saved": "1970-01-01T00:01:00+00:00", "archive": {"times": ["one"]}}}
    site = mail_recovery.Site(["mail1", "mail2"], is_archived=is_archived, backup_hosts=["ops1"], backups=backups)
    return mail_recovery.plan({"mail3": report}, site)


def events(seat, is_archived=True):
    lost = lost_quorum.Spools(messages={"WAITING", "COPIED"}, unarchived={"UNARCHIVED", "COPIED"})
    surviving = lost_quorum.Spools(messages={"COPIED"}, unarchived={"COPIED"})
    announced = lost_quorum.announced_loss(announcement(is_archived), {"anna": seat}, lost, surviving, BACKUP_ENDED)
    fault = {"kind": "quorum-lost", "time": CUT, "stopped": CUT, "done": 250, "announced": announced}
    return [{"event": "fault", "owners": [], **fault}, {"event": "redundant", "time": 700}]


def op(name, at, **details):
    messages = [{"token": TOKEN, "flags": []}]
    return {"owner": "anna", "op": name, "begin": at, "end": at + 0.1, "outcome": "ok", "messages": messages, **details}


def delivery(at, queue_id="OTHER"):
    return op("deliver", at, to="INBOX", answer=f"250 2.0.0 Ok: queued as {queue_id}", submission=False)


def findings(seat, history, inbox):
    messages = [{"token": TOKEN, "uid": 1, "uidvalidity": 1, "flags": []}] * inbox
    view = {"folders": {"INBOX": messages}, "subscribed": [], "scripts": {}, "active": None}
    checks = verdict.judge(history, {"anna": {"client": view}}, events(seat))
    return {finding.kind for check in checks for finding in check.findings}


def moved(at):
    return [op("append", 1, to="INBOX"), op("move", at, folder="INBOX", to="Trash")]


PURGED = [op("expunge", 2, folder="INBOX"), op("expunge", 3, folder="Recently deleted")]


@pytest.mark.parametrize(
    ("seat", "history", "inbox", "expected"),
    [
        ("restored", [op("append", BACKUP + 1, to="INBOX")], 0, set()),
        ("restored", [op("append", BACKUP - 1, to="INBOX")], 0, {"lost"}),
        ("restored", [op("append", CUT + 1, to="INBOX")], 0, {"lost"}),
        ("kept", [op("append", BACKUP + 1, to="INBOX")], 0, {"lost"}),
        ("kept", [delivery(96)], 0, set()),
        ("kept", [delivery(96)], 2, {"doubled"}),
        ("kept", [delivery(1)], 0, {"lost"}),
        ("kept", [delivery(1, "WAITING")], 0, set()),
        ("kept", [delivery(1, "COPIED")], 0, {"lost"}),
        ("restored", [delivery(BACKUP + 1, "COPIED")], 0, {"lost"}),
        ("restored", moved(BACKUP + 1), 0, set()),
        ("restored", moved(BACKUP_ENDED + 1), 0, {"lost"}),
        ("kept", moved(BACKUP + 1), 0, {"lost"}),
        ("restored", [delivery(1), *PURGED], 1, set()),
        ("kept", [delivery(1), *PURGED], 1, {"revived"}),
        ("restored", [op("append", 1, to="INBOX"), *PURGED], 1, {"revived"}),
        ("kept", [delivery(1), op("store", 96, folder="INBOX", flags=["\\Seen"])], 1, set()),
        ("kept", [delivery(1), op("store", 400, folder="INBOX", flags=["\\Seen"])], 1, {"flags"}),
        ("restored", [delivery(1), op("create", BACKUP + 1, folder="new", messages=[])], 1, set()),
        ("restored", [delivery(1), op("create", BACKUP - 1, folder="new", messages=[])], 1, {"folder"}),
    ],
)
def test_only_what_was_announced_is_excused(seat, history, inbox, expected):
    assert findings(seat, history, inbox) == expected


@pytest.mark.parametrize(
    ("queue_id", "is_announced", "passes"),
    [("UNARCHIVED", True, True), ("UNARCHIVED", False, False), ("OTHER", True, False), ("COPIED", True, False)],
)
def test_the_archive_may_miss_only_what_waited_on_the_lost_nodes(queue_id, is_announced, passes):
    _summary, problems = archive.judge([delivery(99, queue_id)], [], Exceptions(events("kept", is_announced)))
    assert (not problems) == passes


def test_it_is_played_alone_and_only_on_request():
    assert set(schedule.QUORUM_KINDS) <= set(schedule.ON_REQUEST) & set(schedule.NEED_DISKS) & set(run.NODE_INJECTORS)
    rounds = itertools.islice(schedule.rounds(1, ["quorum-lost", "link-cut"], {"dovecot": ["mail1"]}), 6)
    assert [(step.action, step.fault.kind) for step in list(rounds)[-1]] == [
        ("inject", "quorum-lost"),
        ("heal", "quorum-lost"),
    ]


def test_the_operator_recovers_and_rebuilds_with_empty_disks(tmp_path, monkeypatch):
    (tmp_path / ".cache/recoveries").mkdir(parents=True)
    (tmp_path / ".cache/recoveries/x.json").write_text(json.dumps({"mail": announcement()}))
    monkeypatch.setenv("TORTURE_PLAYBOOKS", str(tmp_path))
    lab = mock.Mock(output=tmp_path, mailservers=[mock.Mock() for _node in range(3)])
    for number, node in enumerate(lab.mailservers, 1):
        node.name, node.failure_of.return_value = f"mail{number}", ""
        answers = {"find": f"ID{number}\n", "runuser": "t\n", "cat": '{"recoveries": [{"id": "x"}]}'}
        node.run.side_effect = lambda program, *_, answers=answers, **__: answers[program]
    lab.playbook.return_value.wait.return_value = 0
    for name in ("disks", "cut_power"):
        monkeypatch.setattr(lost_quorum, name, mock.Mock())
    monkeypatch.setattr(lost_quorum, "AFTER_BACKUP_SECONDS", 0)
    accounts = mock.Mock(all=[mock.Mock(owner="anna", seat="restored")])
    injector = lost_quorum.QuorumLost(next(schedule.rounds(2, ["quorum-lost"], {}))[0].fault, lab, accounts)
    for step in (injector.prepare, injector.inject, injector.heal):
        step()
    assert lab.playbook.call_args_list == [
        mock.call("backup"),
        mock.call("recover-quorum", lost="mail1,mail2", confirm="mail1,mail2"),
        *(mock.call("rebuild-node", node=name, salvage=True) for name in ("mail1", "mail2")),
    ]
    assert lost_quorum.disks.replace_mail_disk.call_args_list == [mock.call(node) for node in lab.mailservers[:2]]
    expected = {"since": {"anna": BACKUP}, "refilled": ["anna"], "backup_ended": injector.backup_ended}
    expected |= {"queued": ["ID1", "ID2"], "copied": ["ID3"], "unarchived": ["ID1", "ID2"]}
    assert injector.details["announced"] == expected
    lab.playbook.return_value.wait.return_value = 2
    with pytest.raises(LabError, match=r"rebuild-node\.yml ended with exit code 2"):
        injector.heal()
