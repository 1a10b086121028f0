"""The report of a real ledger: 102 messages in 34 s through the lab (fixtures/ledger/healthy.jsonl), and what becomes of it when mailboxes differ."""

import collections
import html.parser
import json
from xml.etree import ElementTree

import pytest
from ledger_recording import ACCOUNTS, FAULTS, HERE, RECORDS, SITE, TORN, mailboxes, summarise

from ledger import book, junit, page, reconcile, summary


class Balance(html.parser.HTMLParser):
    """Counts open elements and everything that would be loaded from elsewhere."""

    def __init__(self):
        super().__init__()
        self.open, self.loads = collections.Counter(), []

    def handle_starttag(self, tag, attrs):
        self.open[tag] += 1
        self.loads += [value for name, value in attrs if name in ("src", "href")]

    def handle_endtag(self, tag):
        self.open[tag] -= 1


def test_a_healthy_run():
    report = summarise(mailboxes())
    assert report["verdict"]["ok"] and report["verdict"]["sentences"][0].startswith("All 102 messages")
    assert report["messages"]["once"] == report["messages"]["sent"] == 102
    assert {name: row["count"] for name, row in report["services"].items()} == {"smtp": 52, "submission": 50}
    assert sum(report["timeline"]["accepted"]) == 102 and report["notable"] == []
    # Whoever judges gaps has to know how often was asked, by turns through how many addresses.
    assert (
        report["asked"]["probe_interval"] == {"smtp": 0.1, "submission": 0.25, "imap": 0.5}
        and len(report["asked"]["vips"]) == 2
    )
    for row in [*report["services"].values(), *report["probes"].values()]:
        # IMAP was asked every two seconds then, by turns at two addresses.
        assert row["failed"] == 0 and 0 < row["longest_gap"]["seconds"] < 5
        assert sum(part["count"] for part in row["vips"].values()) == row["count"]


def test_no_password_is_in_any_report():
    report = summarise(mailboxes())
    assert "Secret-3141" not in json.dumps(report) + page.render(report) + junit.render(report)


@pytest.mark.parametrize(
    "change, state, words",
    [
        (lambda found: found["anna@alpha.test"].remove(0), "lost", "1 of 102 messages: accepted and in no mailbox."),
        (
            lambda found: found["anna@alpha.test"].append(0),
            "duplicated",
            "1 of 102 messages: delivered more often than any lost answer explains.",
        ),
        (
            lambda found: found["ben@alpha.test"].append(0),
            "misdelivered",
            "1 of 102 messages: in a mailbox it was not sent to.",
        ),
    ],
)
def test_a_mailbox_that_differs(change, state, words):
    """Derived: the mailboxes of the healthy run, changed in one place."""
    found = mailboxes()
    change(found)
    report = summarise(found)
    assert not report["verdict"]["ok"] and report["verdict"]["sentences"][0] == words
    assert [(item["n"], item["state"]) for item in report["notable"]] == [(0, state)]
    suite = ElementTree.fromstring(junit.render(report))
    assert suite.get("failures") == "1"
    assert [case.get("name") for case in suite if case.find("failure") is not None] == [state]
    assert "FAILED: 1 of 102" in page.render(report)


def test_a_message_that_was_refused_for_good():
    """Derived: the healthy run, in which a server refused message 0 instead of accepting it."""
    records = [
        record | {"outcome": "refused", "kind": "rcpt: 550"} if record["e"] == "end" and record["n"] == 0 else record
        for record in RECORDS
    ]
    found = {account: [number for number in numbers if number] for account, numbers in mailboxes().items()}
    report = summarise(found, records)
    assert not report["verdict"]["ok"]
    assert (
        report["verdict"]["sentences"][0]
        == "1 of 102 messages: refused with 5xx though it is valid, and never accepted."
    )
    assert [
        case.get("name") for case in ElementTree.fromstring(junit.render(report)) if case.find("failure") is not None
    ] == ["wrongly_refused"]
    assert "wrongly refused" in page.render(report) and report["services"]["smtp"]["errors"] == {"rcpt: 550": 1}


SINK = "ledger-sink@foreign.test"
OUTBOUND_SITE = SITE | {"foreign_domain": "foreign.test", "foreign_maildir": "/var/mail/foreign"}


def outbound(*changes):
    """Derived: the healthy run, in which every fifth message of users went to the Internet; ``changes`` to what was in the sink."""
    chosen = [number for number, message in reconcile.messages(RECORDS).items() if message["p"] == "submission"][::5]
    addressed = {"try": {"p": "outbound", "to": SINK}, "seen": {"to": SINK}}
    records = [record | addressed.get(record["e"], {}) if record.get("n") in chosen else record for record in RECORDS]
    found = {
        account: [number for number in numbers if number not in chosen] for account, numbers in mailboxes().items()
    } | {SINK: list(chosen)}
    for change in changes:
        change(found, chosen)
    return summary.summarise(OUTBOUND_SITE, records, TORN, found, FAULTS)


def test_mail_to_the_internet_is_a_way_of_its_own():
    report = outbound()
    assert report["verdict"]["ok"], report["verdict"]
    assert {name: row["count"] for name, row in report["services"].items()} == {
        "smtp": 52,
        "submission": 40,
        "outbound": 10,
    }
    ways = report["directions"]
    assert {p: (of["sent"], of["accepted"], of["once"], of["delivery"]["count"]) for p, of in ways.items()} == {
        "smtp": (52, 52, 52, 52),
        "submission": (40, 40, 40, 40),
        "outbound": (10, 10, 10, 10),
    }
    slowest = ways["outbound"]["delivery"]["max"]
    assert (
        f"10 of the accepted were to the Internet; the slowest came after {slowest:.1f} s."
        in report["verdict"]["sentences"]
    )
    text = page.render(report)
    assert "<th>all</th><th>from the Internet</th><th>from user to user</th><th>to the Internet</th>" in text
    assert (
        "<td>sent</td><td class=n>102</td><td class=n>52</td><td class=n>40</td><td class=n>10</td>" in text
        and "some of them on to foreign.test" in text
    )
    assert SINK not in report["idle"] and set(report["probes"]) == {"smtp", "submission", "imap"}


@pytest.mark.parametrize(
    "change, state",
    [
        (lambda found, chosen: found[SINK].remove(chosen[3]), "lost"),
        (lambda found, chosen: found[SINK].append(chosen[3]), "duplicated"),
        (lambda found, chosen: found["ben@alpha.test"].append(chosen[3]), "misdelivered"),
    ],
)
def test_a_sink_that_differs(change, state):
    report = outbound(change)
    assert not report["verdict"]["ok"] and report["verdict"]["sentences"][0].startswith("1 of 102 messages: ")
    assert [(item["to"], item["state"]) for item in report["notable"]] == [(SINK, state)]
    assert {p: of[state] for p, of in report["directions"].items()} == {"smtp": 0, "submission": 0, "outbound": 1}
    case = next(case for case in ElementTree.fromstring(junit.render(report)) if case.find("failure") is not None)
    assert case.get("name") == state and f"to the Internet to {SINK}" in case.find("failure").text


def test_that_mail_to_the_internet_was_not_tried_is_said():
    assert (
        "Mail to the Internet was not tried: the settings name no foreign_domain."
        in summarise(mailboxes())["verdict"]["sentences"]
    )
    short = summary.summarise(OUTBOUND_SITE, RECORDS, TORN, mailboxes() | {SINK: []}, FAULTS)
    assert (
        short["verdict"]["ok"]
        and "Mail to the Internet was not tried: the run was too short." in short["verdict"]["sentences"]
    )


def test_a_way_by_which_nothing_was_accepted_proves_nothing():
    """Derived: the healthy run, in which no message of users was accepted for the 34 s it lasted."""
    of_users = {number for number, message in reconcile.messages(RECORDS).items() if message["p"] == "submission"}
    records = [
        record | {"outcome": "deferred", "kind": "rcpt: 450"}
        if record["e"] == "end" and record["n"] in of_users
        else record
        for record in RECORDS
        if not (record["e"] == "seen" and record["n"] in of_users)
    ]
    found = {
        account: [number for number in numbers if number not in of_users] for account, numbers in mailboxes().items()
    }
    report = summarise(found, records)
    assert (
        report["verdict"]["sentences"][0] == "No message from user to user was accepted: nothing is proved of that way."
    )
    assert not report["verdict"]["ok"] and report["messages"]["not_accepted"] == 50
    case = next(case for case in ElementTree.fromstring(junit.render(report)) if case.find("failure") is not None)
    assert (case.get("name"), case.find("failure").text) == (
        "something_accepted",
        "no message from user to user was accepted",
    )


def test_a_message_nobody_sent_and_a_run_without_mail():
    assert (
        "the ledger is damaged"
        in summarise(mailboxes() | {"anna@alpha.test": mailboxes()["anna@alpha.test"] + [5000]})["verdict"][
            "sentences"
        ][0]
    )
    nothing = summarise(
        {account: [] for account in ACCOUNTS}, [record for record in RECORDS if record["e"] not in ("end", "seen")]
    )
    assert (
        not nothing["verdict"]["ok"]
        and "No message was accepted: nothing is proved." in nothing["verdict"]["sentences"]
    )


def test_the_page_stands_alone_and_shows_the_faults():
    text = page.render(summarise(mailboxes()))
    balance = Balance()
    balance.feed(text)
    assert balance.loads == []
    assert {tag for tag, count in balance.open.items() if count} <= {"meta"}
    assert "mail1 &lt;cut&gt; &amp; healed" in text and "<cut>" not in text


def test_one_address_that_does_not_answer_is_an_outage():
    """The other one answers all the while; who chose this one waits."""
    begin, end = 1795558245, 1795558255
    records = [
        record | {"ok": False, "kind": "timeout"}
        if record["e"] == "probe" and record["vip"] == "10.77.1.102" and begin < record["t"] < end
        else record
        for record in RECORDS
    ]
    report = summarise(mailboxes(), records)
    for name in ("smtp", "submission"):
        assert 10 < report["probes"][name]["longest_gap"]["seconds"] < 13
    assert report["probes"]["smtp"]["vips"]["10.77.1.101"]["longest_gap"]["seconds"] < 2
    assert "Longest time without service at one address: smtp 1" in report["verdict"]["sentences"][-1]


def test_a_prober_that_was_killed_watched_nothing_meanwhile():
    """Derived: the healthy run, cut in two, with 1000 s between."""
    middle = len(RECORDS) // 2
    pause = [
        {"e": "run", "t": RECORDS[middle]["t"] + 1000, "run": "1871907b", "resumed": True},
        {"e": "sending", "t": RECORDS[middle]["t"] + 1001},
    ]
    records = RECORDS[:middle] + pause + [record | {"t": record["t"] + 1001} for record in RECORDS[middle:]]
    assert [round(end - begin) for begin, end in summary.spans(records)] != []
    assert len(summary.spans(records)) == 2
    assert all(row["longest_gap"]["seconds"] < 10 for row in summarise(mailboxes(), records)["probes"].values())


def test_events():
    text = '{"time": 12.5, "kind": "heal", "text": "b"}\n\n{"time": "1970-01-01T00:00:10+00:00", "kind": "cut", "text": "a"}\n'
    assert [(event["time"], event["kind"]) for event in summary.events(text)] == [(10.0, "cut"), (12.5, "heal")]
    for wrong in ("no json", '{"time": 1, "kind": "cut"}', '{"time": "noon", "kind": "cut", "text": ""}', "[]"):
        with pytest.raises(summary.EventsError, match="line 1"):
            summary.events(wrong)


def test_an_overloaded_lab():
    """A real run that ended in SIGKILL: 20 messages a second were too much for the lab, LMTP lost answers after its final dot, and mail was
    delivered twice. The records of 17 of its 1068 messages, and what was in the mailboxes two minutes later."""
    records, torn = book.read(HERE / "overloaded.jsonl")
    found = json.loads((HERE / "overloaded-mailboxes.json").read_text())
    report = summary.summarise(SITE, records, torn, found, [])
    states = collections.Counter(item["state"] for item in report["notable"])
    assert states == {"duplicated": 4, "lost": 4, "late": 4, "not_accepted": 4, "uncertain_delivered": 1}
    assert report["verdict"]["sentences"][:2] == [
        "4 of 17 messages: accepted and in no mailbox.",
        "4 of 17 messages: delivered more often than any lost answer explains.",
    ]
    assert not report["prober"]["finished"]
    assert set(report["probes"]["imap"]["errors"]) == {"timeout", "reset"}
