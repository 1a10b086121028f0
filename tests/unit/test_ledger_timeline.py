"""What the ledger's page shows of a drill: a time line on which nothing lies on anything else, and few rows for what many nodes did at once."""

import pathlib
import random
from xml.etree import ElementTree

import pytest
from ledger_recording import mailboxes, summarise

from ansible_collections.mail.ha.plugins.module_utils._operations import drill
from ledger import happened, page, timeline

JOURNALS = pathlib.Path(__file__).parent / "plugins/module_utils/fixtures/drill"
# Pixels of 11 px high text, wide ones: DejaVu Sans, which browsers on Linux often take for system-ui.
CHARACTER, ASCENT, DESCENT = 7.0, 8.5, 2.5


def nodes_events(shift=0.0):
    """What two real nodes logged while a mailserver's Dovecot was stopped for a moment."""
    events = drill.journal_events(
        "".join(path.read_text(encoding="utf-8") for path in sorted(JOURNALS.glob("journal-*")))
    )
    return [dict(event, time=event["time"] + shift) for event in events]


def a_drill():
    """The summary of the healthy run as if that had happened during it, twice."""
    summary = summarise(mailboxes())
    begin = summary["begin"]
    faults = []
    for start in (4, 18):
        faults += [
            {"time": begin + start, "kind": "fault", "text": "dovecot-killed on mail2"},
            *nodes_events(begin + start + 0.5 - nodes_events()[0]["time"]),
            {"time": begin + start + 6, "kind": "heal", "text": "repaired"},
        ]
    return summary | {"faults": [*faults, {"time": begin + 33.9, "kind": "recovery", "text": "at full strength again"}]}


def boxes(svg):
    """[(text, left, top, right, bottom)] of every text in a picture, a little larger than they are drawn."""
    root = ElementTree.fromstring(svg)
    found = []
    for text in root.iter("text"):
        x, y, width = float(text.get("x")), float(text.get("y")), CHARACTER * len(text.text)
        left = {"end": x - width, "middle": x - width / 2}.get(text.get("text-anchor"), x)
        found.append((text.text, left, y - ASCENT, left + width, y + DESCENT))
    width, height = map(float, root.get("viewBox").split()[2:])
    assert all(
        left >= -1 and top >= 0 and right <= width + 1 and bottom <= height for _text, left, top, right, bottom in found
    ), found
    return found


def overlapping(svg):
    """Pairs of texts that lie on each other."""
    found = boxes(svg)
    return [
        (one[0], other[0])
        for index, one in enumerate(found)
        for other in found[index + 1 :]
        if one[1] < other[3] and other[1] < one[3] and one[2] < other[4] and other[2] < one[4]
    ]


def test_no_text_lies_on_another():
    summary = a_drill()
    assert overlapping(timeline.render(summary, happened.rows(summary["faults"]))) == []


@pytest.mark.parametrize("seed", range(20))
def test_nor_does_it_in_any_other_run(seed):
    """Long ones and short ones, thousands of messages and gaps anywhere."""
    draw, summary = random.Random(seed), a_drill()
    seconds = draw.choice([1, 34, 600, 20000])
    series = {
        name: [draw.choice([0, 1, 12345.678]) for _second in range(seconds)] for name in ("accepted", "failed", "delay")
    }
    probes = {}
    for protocol, row in summary["probes"].items():
        begin = draw.uniform(0, seconds)
        end = draw.uniform(begin, seconds)
        probes[protocol] = row | {
            "longest_gap": {"seconds": end - begin, "begin": summary["begin"] + begin, "end": summary["begin"] + end}
        }
    events = [
        {"time": summary["begin"] + draw.uniform(-5, seconds + 5), "kind": "fault", "text": "x"}
        for _event in range(draw.randint(0, 40))
    ]
    summary |= {"timeline": summary["timeline"] | series, "probes": probes}
    assert overlapping(timeline.render(summary, happened.rows(sorted(events, key=lambda event: event["time"])))) == []


def test_addresses_that_change_hands_are_one_row():
    rows = happened.rows(a_drill()["faults"])
    assert [row["kind"] for row in rows] == ["fault", "takeover", "detection", "heal"] * 2 + ["recovery"]
    assert rows[1]["text"] == "44 changes: mail2 has taken seat02, seat05, seat08, seat11; 8 others have no new holder"
    assert rows[2]["text"] == "2 changes: mail2 is UP for lb1"
    assert sum(len(row["events"]) for row in rows) == len(a_drill()["faults"]), "each is still there"


def test_one_change_and_changes_far_apart_are_told_as_they_are():
    events = [
        {"time": time, "kind": "takeover", "text": text}
        for time, text in (
            (10.0, "lb2: vip1 MASTER"),
            (20.0, "db2: promoted self to leader by acquiring session lock"),
            (20.5, "mail1: seat01 MASTER"),
        )
    ]
    assert [row["text"] for row in happened.rows(events)] == [
        "lb2: vip1 MASTER",
        "db2: promoted self to leader by acquiring session lock; mail1: seat01 MASTER",
    ]


def test_the_page_shows_all_of_them_on_demand():
    text = page.render(a_drill())
    assert text.count("<details>") == text.count("</details>") == 4
    assert text.count("mail2: seat01 BACKUP") == 4
