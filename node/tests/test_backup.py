"""What backups decide: which mailboxes are proved, what is missing in a log, what is overdue."""

from __future__ import annotations

import datetime
import random

import pytest

from ha_mail.backup import directory, prove, report, words
from ha_mail.transfer import mailboxes

NOW = datetime.datetime(2026, 3, 1, 12, tzinfo=datetime.UTC)


def piece(number, timeline=1):
    return f"{timeline:08X}{number // 256:08X}{number % 256:08X}"


def test_a_log_without_a_gap():
    assert (
        directory.missing([piece(254), piece(255), piece(256), piece(257) + ".partial", "00000002.history"], piece(254))
        == []
    )
    assert directory.missing([piece(3), piece(4) + ".partial", piece(4, 2), piece(5, 2)], piece(3)) == [], (
        "another database leads"
    )
    assert directory.missing([piece(3), piece(5)], piece(3)) == [piece(4)]
    assert directory.missing([piece(4)], piece(3)) == [piece(3)] == directory.missing([], piece(3))


def test_whatever_is_taken_out_of_a_log_is_missed():
    draw = random.Random(24)
    for _round in range(200):
        first, count, switch = draw.randint(0, 600), draw.randint(2, 40), draw.randint(0, 40)
        names = [piece(first + number, 1 + (number >= switch)) for number in range(count)]
        gone = set(draw.sample(range(count - 1), draw.randint(0, min(3, count - 1))))
        left = [name for number, name in enumerate(names) if number not in gone]
        draw.shuffle(left)
        assert [name[8:] for name in directory.missing(left, names[0])] == [
            piece(first + number)[8:] for number in sorted(gone)
        ]


def test_every_mailbox_has_its_turn_within_a_month_and_the_largest_always():
    every = [mailboxes.Mailbox(f"{number}@a.test", f"a.test/{number}", "seat01") for number in range(100)]
    proved = {}
    for night in range(prove.NIGHTS):
        chosen = prove.choose(every, proved, {"7@a.test": 5, "8@a.test": 4})
        assert every[7] in chosen and len(chosen) <= 5
        proved |= {mailbox.address: f"2026-02-{night + 1:02}" for mailbox in chosen}
    assert len(proved) == 100
    new = mailboxes.Mailbox("new@a.test", "a.test/new", "seat01")
    assert new in prove.choose([*every, new], proved, {}) and prove.choose([], {}, {}) == []


@pytest.mark.parametrize(
    "text, hour",
    [
        ("2026-02-28T10:00", 10),
        ("2026-02-28 10:00", 10),
        ("2026-02-28T10:00+02:00", 8),
        ("2026-02-28 10:00:00 UTC", 10),
        ("2026/02/28 10:00", 10),
        ("28.2.2026", None),
        ("yesterday", None),
        ("", None),
    ],
)
def test_a_moment(text, hour):
    if hour is None:
        with pytest.raises(words.argparse.ArgumentTypeError, match="expected a time in UTC such as 2026-02-28T10:00"):
            words.moment(text)
    else:
        assert words.moment(text) == datetime.datetime(2026, 2, 28, hour, tzinfo=datetime.UTC)


def test_what_is_overdue():
    fresh = {
        "saved": (NOW - datetime.timedelta(hours=2)).isoformat(),
        "well_proved": (NOW - datetime.timedelta(hours=49)).isoformat(),
    }
    assert report.overdue(fresh, NOW, NOW - datetime.timedelta(days=9)) == []
    assert report.overdue({}, NOW, NOW - datetime.timedelta(hours=1)) == [], "a new machine has its time"
    old = {
        **fresh,
        "saved": (NOW - datetime.timedelta(hours=4)).isoformat(),
        "run": {"problems": ["No database answers."]},
    }
    [said] = report.overdue(old, NOW, NOW)
    assert (
        said
        == "The last backup of everything is of 2026-03-01 08:00 UTC, expected one of the last 3 hours. No database answers."
    )
    assert len(report.overdue({}, NOW, NOW - datetime.timedelta(days=9))) == 2


def test_the_report():
    known = {
        "archive": {"times": ["2026-03-01 10:00", "2026-03-01 11:00"], "bytes": 3_400_000},
        "key": {"given": "", "right": False},
        "places": {"offsite": "2026-03-01T10:00:00+00:00"},
        "saved": "2026-03-01T11:00:00+00:00",
        "mailboxes": {"a@a.test": "2026-03-01T10:00:00+00:00", "b@a.test": "2026-03-01T11:00:00+00:00"},
        "run": {
            "began": "2026-03-01T11:00:00+00:00",
            "mailboxes": 1,
            "seconds": 3,
            "problems": ["a@a.test: no answer"],
            "bytes": 65_000_000,
            "new_bytes": 900,
        },
        "proof": {"began": "2026-03-01T02:20:00+00:00", "mailboxes": ["a@a.test"], "seconds": 12, "problems": []},
    }
    text = report.text(known)
    assert "2 backups, the first of 2026-03-01 10:00 and the last of 2026-03-01 11:00 UTC; they take 3.4 MB" in text
    assert "would come back in about 1 min" in text and "in about 11 min" in report.text(
        {**known, "restore_rate": 100_000}
    )
    assert (
        "900 B of 65.0 MB were new" in text
        and "! a@a.test was last fetched 2026-03-01 10:00" in text
        and "b@a.test" not in text
    )
    assert "nobody has said that a copy of it is kept" in text
    assert "! mail_backups.key_kept is 012345678901, which is another key" in report.text(
        {**known, "key": {"given": "012345678901", "right": False}}
    )
    assert (
        report.text({"archive": {"times": [], "bytes": 0}, "key": {"given": "012345678901", "right": True}})
        == "no backup yet"
    )
    samples = dict(line.split() for line in report.prometheus(known).splitlines() if not line.startswith("#"))
    assert float(samples["ha_mail_backup_saved_timestamp_seconds"]) == 1772362800
