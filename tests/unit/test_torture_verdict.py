"""The verdict of `make torture`: each kind of defect is caught, and each exception holds only where stated."""

import pytest

from tests.torture import messages, report, verdict

M, N = "anna-1", "anna-2"
DELETED = messages.RECENTLY_DELETED


def message(token, uid=1, flags=()):
    return {"token": token, "uid": uid, "uidvalidity": 7, "flags": list(flags)}


def op(name, at, *tokens, outcome="ok", **details):
    return {
        "owner": "anna",
        "op": name,
        "begin": at,
        "end": at + 0.1,
        "outcome": outcome,
        "error": "NO",
        "messages": [message(token, int(token[-1])) for token in tokens],
        **details,
    }


def view(folders, **settings):
    return {
        "folders": {
            name: [message(token, int(token[-1] if token else 9)) for token in tokens]
            for name, tokens in folders.items()
        },
        "subscribed": [],
        "scripts": {},
        "active": None,
        **settings,
    }


def window(*kinds, degraded=False, tokens=(), disk=None):
    """Faults at 100, 110; fully redundant at 200."""
    return [
        {"event": "redundant", "time": 50},
        *(
            {
                "event": "fault",
                "kind": kind,
                "time": 100 + 10 * number,
                "done": 101 + 10 * number,
                "owners": ["anna"],
                "degraded": degraded,
                "tokens": tokens,
                "disk": disk,
            }
            for number, kind in enumerate(kinds)
        ),
        {"event": "redundant", "time": 200},
    ]


def kinds(history, client, events=(), **copies):
    checks = verdict.judge(history, {"anna": {"client": client, **copies}}, list(events))
    return {finding.kind for check in checks for finding in check.findings}


STORED = op("append", 1, M, to="INBOX")
EXPUNGED = op("expunge", 2, M, folder="INBOX")


@pytest.mark.parametrize(
    ("history", "folders", "expected"),
    [
        ([STORED], {"INBOX": [M]}, set()),
        ([STORED], {"INBOX": []}, {"lost"}),
        ([STORED], {"INBOX": [M, M]}, {"doubled"}),
        ([STORED], {"INBOX": [M, "ben-2"]}, {"foreign"}),
        ([STORED], {"INBOX": [M, ""]}, {"foreign"}),
        ([STORED], {"Junk": [M]}, {"lost", "unexpected"}),
        ([STORED, EXPUNGED], {DELETED: [M]}, set()),
        ([STORED, EXPUNGED], {}, {"lost"}),
        ([STORED, EXPUNGED], {"INBOX": [M], DELETED: [M]}, {"revived"}),
        ([STORED, EXPUNGED, op("expunge", 3, M, folder=DELETED)], {DELETED: [M]}, {"revived"}),
        ([STORED, op("copy", 1.5, M, folder="INBOX", to="Sent"), EXPUNGED], {"Sent": [M]}, set()),
        ([STORED, op("deliver", 2, N, to="INBOX", outcome="refused")], {"INBOX": [M, N]}, {"unexpected"}),
        ([STORED, op("deliver", 2, N, to="INBOX", outcome="unknown")], {"INBOX": [M, N]}, set()),
        ([STORED, op("deliver", 2, N, to="INBOX", outcome="unknown")], {"INBOX": [M]}, set()),
        ([STORED, op("store", 2, M, folder="INBOX", flags=["\\Seen"])], {"INBOX": [M]}, {"flags"}),
        ([STORED, op("create", 2, folder="a"), op("delete", 3, folder="a")], {"INBOX": [M], "a": []}, {"folder"}),
        ([STORED, op("rename", 2, names={"INBOX": "old"})], {"INBOX": [], "old": [M]}, set()),
        ([STORED, op("subscribe", 2, folder="a", value=True)], {"INBOX": [M]}, {"subscription"}),
        ([STORED, op("sieve", 2, scripts={"a": "keep;"}, active="a")], {"INBOX": [M]}, {"script", "active"}),
        ([STORED, op("create", 2, folder="a", outcome="refused")], {"INBOX": [M]}, {"refused"}),
        ([STORED, op("append", 2, N, to="INBOX", outcome="refused")], {"INBOX": [M]}, {"refused"}),
        (
            [STORED, op("append", 2, N, to="INBOX", outcome="refused", selected_before_rename=True)],
            {"INBOX": [M]},
            set(),
        ),
        ([], {}, {"idle"}),
    ],
)
def test_without_faults(history, folders, expected):
    assert kinds(history, view(folders)) == expected


@pytest.mark.parametrize(
    ("folders", "expected"),
    [({"INBOX": [M]}, set()), ({"Sent": [M]}, set()), ({"INBOX": [M], "Sent": [M]}, set()), ({}, {"lost"})],
)
def test_an_unanswered_move_leaves_the_message_in_either_folder_or_both(folders, expected):
    assert kinds([STORED, op("move", 2, M, folder="INBOX", to="Sent", outcome="unknown")], view(folders)) == expected


def test_a_copy_is_judged_like_the_client_view():
    damaged = view({"INBOX": [M]})
    damaged["folders"]["INBOX"][0]["intact"] = False
    assert kinds([STORED], view({"INBOX": [M]}), replica=view({})) == {"lost", "differs"}
    assert kinds([STORED], view({"INBOX": [M]}), replica=damaged) == {"damaged"}
    assert kinds([STORED], view({"INBOX": [M]}), replica={"error": "no such user"}) == {"unreadable"}


def test_copies_have_to_agree_on_an_unanswered_operation():
    history = [STORED, op("append", 2, N, to="INBOX", outcome="unknown")]
    assert kinds(history, view({"INBOX": [M]}), replica=view({"INBOX": [M, N]})) == {"differs"}


@pytest.mark.parametrize(("uidvalidity", "expected"), [(7, {"uid-reused"}), (8, set())])
def test_no_fault_excuses_a_reused_uid(uidvalidity, expected):
    second = op("append", 105, N, to="INBOX", assigned=[message(N, 1) | {"uidvalidity": uidvalidity}])
    assert kinds([STORED, second], view({"INBOX": [M, N]}), window("link-cut", "empty-disk")) == expected


@pytest.mark.parametrize(
    ("name", "at", "events", "expected"),
    [
        ("append", 105, window("link-cut", "empty-disk"), set()),
        ("append", 105, window("link-cut", "rollback"), set()),
        ("append", 99, window("empty-disk", degraded=True), set()),
        ("append", 99, window("link-cut", "empty-disk"), {"lost"}),
        ("append", 120, window("link-cut", "empty-disk"), {"lost"}),
        ("append", 100.5, window("empty-disk"), {"lost"}),
        ("append", 105, window("link-cut", "power-cut"), {"lost"}),
        ("deliver", 105, window("link-cut", "empty-disk"), {"lost"}),
        ("append", 105, window("link-cut", "files-removed", tokens=[N]), set()),
        ("append", 105, window("link-cut", "files-removed", tokens=[M]), {"lost"}),
        ("append", 90, window("files-removed", tokens=[N]), {"lost"}),
    ],
)
def test_a_message_may_be_lost_only_with_its_only_disk(name, at, events, expected):
    assert kinds([STORED, op(name, at, N, to="INBOX")], view({"INBOX": [M]}), events) == expected


@pytest.mark.parametrize(
    ("at", "fault", "expected"),
    [
        (99, "power-cut", set()),
        (80, "power-cut", {"flags"}),
        (210, "power-cut", {"flags"}),
        (105, "maintenance", {"flags"}),
    ],
)
def test_flags_may_be_lost_only_around_an_unplanned_failover(at, fault, expected):
    history = [STORED, op("store", at, M, folder="INBOX", flags=["\\Seen"])]
    assert kinds(history, view({"INBOX": [M]}), window(fault)) == expected


@pytest.mark.parametrize(
    ("at", "tokens", "expected"), [(105, [], set()), (210, [], {"lost"}), (105, [M, "ben-2"], {"foreign"})]
)
def test_a_read_may_be_stale_only_under_a_fault(at, tokens, expected):
    history = [STORED, op("read", at, *tokens, folder="INBOX")]
    assert kinds(history, view({"INBOX": [M]}), window("link-cut")) == expected


def test_work_on_a_stale_copy_is_united_with_what_the_former_primary_had():
    history = [STORED, op("move", 105, M, folder="INBOX", to="Sent"), op("move", 120, M, folder="INBOX", to="Junk")]
    events = window("link-cut", "power-cut")
    assert kinds(history, view({"Sent": [M], "Junk": [M]}), events) == set()
    assert kinds(history, view({"Junk": [M]}), events) == {"lost"}
    assert kinds(history, view({"INBOX": [M], "Sent": [M], "Junk": [M]}), events) == {"revived"}


def test_a_failure_prints_the_seed_the_schedule_and_the_history():
    history, events = [STORED, op("append", 2, N, to="Junk")], window("power-cut")
    events[1]["text"] = "power-cut mail2"
    checks = verdict.judge(history, {"anna": {"client": view({"Junk": [N]})}}, events)
    text = report.render(checks, history, events, "make torture SEED=9")
    assert "SEED=9" in text and "fault power-cut mail2" in text
    assert f"History of '{M}'" in text and "append ok" in text and N not in text
    assert text.splitlines()[-1] == "5 passed, 1 failed"


def test_a_damaged_body_is_noticed():
    raw = b"\x01\x02N 0000\nReceived: here\n" + messages.compose(M)
    assert messages.token_in(raw) == M and messages.is_intact(raw)
    assert not messages.is_intact(raw[:-8])


@pytest.mark.parametrize(
    ("faults", "at", "expected"),
    [
        (("rollback", "power-cut"), 70, set()),
        (("rollback", "power-cut"), 20, {"flags"}),
        (("rollback",), 70, {"flags"}),
    ],
)
def test_flags_since_a_snapshot_may_be_lost_only_if_it_may_have_served(faults, at, expected):
    events = window(*faults)
    events[1]["snapshot"] = 60
    history = [STORED, op("store", at, M, folder="INBOX", flags=["\\Seen"])]
    assert kinds(history, view({"INBOX": [M]}), events) == expected


def test_a_deleted_folder_may_return_after_a_power_cut_only_with_an_unanswered_message():
    history = [STORED, op("create", 2, folder="a"), op("delete", 110, folder="a")]
    assert kinds(history, view({"INBOX": [M], "a": []}), window("power-cut")) == {"folder"}
    history.append(op("append", 100, N, to="a", outcome="unknown"))
    assert kinds(history, view({"INBOX": [M], "a": [N]}), window("power-cut")) == set()


CHANGES = {
    "folder": {"name": "create", "folder": "a"},
    "subscription": {"name": "subscribe", "folder": "a", "value": True},
    "script": {"name": "sieve", "scripts": {"a": "keep;"}},
}


@pytest.mark.parametrize("kind", CHANGES)
def test_a_setting_is_lost_only_with_its_only_disk(kind):
    history = [STORED, op(at=104, **CHANGES[kind])]
    assert kinds(history, view({"INBOX": [M]}), window("link-cut", "power-cut")) == {kind}
    assert kinds(history, view({"INBOX": [M]}), window("link-cut", "empty-disk")) == set()


@pytest.mark.parametrize("kind", CHANGES)
def test_a_setting_is_replicated_before_it_is_acknowledged(kind):
    assert kinds([STORED, op(at=99.5, **CHANGES[kind])], view({"INBOX": [M]}), window("empty-disk")) == {kind}


@pytest.mark.parametrize("winner", ["b", "c"])
def test_either_of_two_conflicting_renames_may_win(winner):
    history = [
        STORED,
        op("create", 2, folder="a"),
        op("rename", 105, names={"a": "b"}),
        op("rename", 120, names={"a": "c"}),
    ]
    assert kinds(history, view({"INBOX": [M], winner: []}), window("link-cut", "power-cut")) == set()
    assert kinds(history[:3], view({"INBOX": [M], "a": []}), window("link-cut", "power-cut")) == {"folder"}


def test_a_fault_that_leaves_the_replication_alone_excuses_no_loss():
    history = [STORED, op("append", 105, N, to="INBOX")]
    assert kinds(history, view({"INBOX": [M]}), window("haproxy-killed", "empty-disk")) == {"lost"}


def test_a_stale_read_shows_no_message_more_often_than_it_was_stored():
    twice = {"messages": [message(M, 1), message(M, 2)]}
    history = [STORED, op("read", 105, folder="INBOX") | twice, op("move", 106, folder="INBOX", to="Sent") | twice]
    assert kinds(history, view({"Sent": [M, M]}), window("power-cut")) == {"doubled"}


@pytest.mark.parametrize(("at", "expected"), [(105, set()), (210, {"refused"})])
def test_a_command_may_be_refused_only_in_a_window(at, expected):
    history = [STORED, op("create", at, folder="a", outcome="refused")]
    assert kinds(history, view({"INBOX": [M]}), window("power-cut")) == expected


def test_a_run_without_views_fails():
    assert verdict.judge([STORED], {}, [])[0].findings


@pytest.mark.parametrize(
    ("disk", "deleted_at", "inbox", "expected"),
    [
        ("mail", 105, ["anna-3"], set()),
        ("mail", 105, [], {"lost"}),
        ("mail", 50, ["anna-3"], {"lost"}),
        ("queue", 105, ["anna-3"], {"lost"}),
    ],
)
def test_only_a_deletion_on_a_full_mail_disk_may_trim_recently_deleted(disk, deleted_at, inbox, expected):
    history = [op("append", 1, M, N, "anna-3", to="INBOX"), EXPUNGED, op("expunge", deleted_at, N, folder="INBOX")]
    assert kinds(history, view({"INBOX": inbox, DELETED: [N]}), window("disk-full", disk=disk)) == expected


SITE_LOST = ["site-powered-off", "site-back-without-line", "site-frozen", "both-sites-written"]
SITE_LOST += ["site-lost-in-rejoin", "site-dying"]
HARMLESS = ["site-switch", "site-switch-killed", "site-line-cut", "site-line-cut-long", "witness-lost"]


@pytest.mark.parametrize("fault", HARMLESS)
@pytest.mark.parametrize("at", [99.5, 105])
def test_a_planned_switch_or_a_cut_link_excuses_no_loss(fault, at):
    history = [STORED, op("store", at, M, folder="INBOX", flags=["\\Seen"]), op("read", at + 1, folder="INBOX")]
    assert kinds(history, view({"INBOX": [M]}), window(fault)) == {"flags", "lost"}


@pytest.mark.parametrize("fault", HARMLESS)
def test_a_cut_link_excuses_no_refusal(fault):
    history = [STORED, op("create", 105, folder="a", outcome="refused")]
    assert kinds(history, view({"INBOX": [M]}), window(fault)) == (set() if "switch" in fault else {"refused"})


@pytest.mark.parametrize("fault", SITE_LOST)
@pytest.mark.parametrize("at", [99, 105])
def test_a_site_that_keeps_its_disks_loses_no_message(fault, at):
    assert kinds([STORED, op("append", at, N, to="INBOX")], view({"INBOX": [M]}), window(fault)) == {"lost"}


@pytest.mark.parametrize(("at", "expected"), [(94, set()), (92, {"flags"})])
def test_the_other_site_may_lack_the_flags_of_the_last_seconds(at, expected):
    history = [STORED, op("store", at, M, folder="INBOX", flags=["\\Seen"])]
    assert kinds(history, view({"INBOX": [M]}), window("site-powered-off")) == expected


@pytest.mark.parametrize(
    ("name", "at", "inbox", "expected"),
    [
        ("append", 96, [M], set()),
        ("append", 94, [M], {"lost"}),
        ("append", 100.5, [M], {"lost"}),
        ("deliver", 99.9, [M], {"lost"}),
        ("deliver", 99.9, [M, N, N], {"doubled"}),
    ],
)
def test_a_destroyed_site_takes_only_its_last_imap_changes_with_it(name, at, inbox, expected):
    events = window("site-destroyed")
    events[1]["stopped"] = 100.2
    assert kinds([STORED, op(name, at, N, to="INBOX")], view({"INBOX": inbox}), events) == expected


@pytest.mark.parametrize(("folders", "expected"), [({"INBOX": [M]}, set()), ({"Sent": [M]}, set()), ({}, {"lost"})])
def test_a_delivery_survives_a_move_that_was_destroyed(folders, expected):
    history = [op("deliver", 97, M, to="INBOX"), op("move", 99, M, folder="INBOX", to="Sent")]
    assert kinds(history, view(folders), window("site-destroyed")) == expected


@pytest.mark.parametrize("first", ["copy", "move"])
def test_the_same_move_at_both_sites_may_leave_one_message(first):
    history = [STORED, op(first, 105, M, folder="INBOX", to="Sent"), op("move", 110, M, folder="INBOX", to="Sent")]
    assert kinds(history, view({"Sent": [M]}), window("both-sites-written")) == set()
    assert kinds(history, view({"Sent": [M, M]}), window("both-sites-written")) == set()
    assert kinds(history, view({}), window("both-sites-written")) == {"lost"}
    assert kinds(history, view({"Sent": [M]}), window("link-cut", "power-cut")) == {"lost"}


@pytest.mark.parametrize(
    ("fault", "outcome", "at", "expected"),
    [
        ("site-line-cut", "unknown", 130, set()),
        ("site-line-cut", "unknown", 230, {"flags", "subscription"}),
        ("site-line-cut", "ok", 130, {"flags", "subscription"}),
        ("witness-lost", "unknown", 130, {"flags", "subscription"}),
    ],
)
def test_only_a_command_on_a_cut_line_may_run_after_a_later_one(fault, outcome, at, expected):
    history = [
        STORED,
        op("store", 100, M, folder="INBOX", flags=[], outcome=outcome),
        op("subscribe", 100, folder="a", value=False, outcome=outcome),
        op("store", at, M, folder="INBOX", flags=["\\Seen"]),
        op("subscribe", at, folder="a", value=True),
    ]
    assert kinds(history, view({"INBOX": [M]}), window(fault)) == expected


def test_a_passed_run_prints_what_the_site_rounds_measured():
    events = [{"event": "measured", "time": 1, "text": "site-switch: mailboxes closed for 4.0 s"}]
    checks = verdict.judge([STORED], {"anna": {"client": view({"INBOX": [M]})}}, events)
    assert "mailboxes closed for 4.0 s" in report.render(checks, [STORED], events, "make torture")
