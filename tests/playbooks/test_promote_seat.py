"""promote-seat.yml forces nothing without a confirmation, and succeeds only when the node serves."""

from __future__ import annotations

import pytest
from replicated_site import ReplicatedSite, plays_of

PLAYS = plays_of("promote-seat.yml", "1.", "2.")
SERVED = {"role": "primary", "serving": True, "refused": ""}
REFUSED = {"role": "replica", "serving": False, "refused": "This disk was never filled."}


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    site = ReplicatedSite(tmp_path)
    site.install("mail2", {})
    site.write("mail2/status.out", {"seats": {"seat1": REFUSED, "seat2": SERVED, "seat3": REFUSED}})
    site.write("mail2/promote.out", "3 mailboxes would be empty.\n")
    return site


def promote(site, *arguments):
    return site.play(
        PLAYS, ["mail1", "mail2"], "-e", "node=mail2 seat=seat1 __promote_retries=1", *arguments, down=("mail1",)
    )


@pytest.mark.parametrize(
    "arguments, exit_code, sentence",
    [
        ([], 2, "add -e confirm=mail2."),
        (["-e", "confirm=yes"], 2, "confirm: found 'yes', expected mail2;"),
        (["-e", "confirm=mail2", "--check"], 0, "3 mailboxes would be empty."),
        (["-e", "confirm=mail2 seat=seat1,seat9"], 2, "seat: found 'seat9', expected one or more of seat1,"),
        (["-e", "confirm=mail9 node=mail9"], 2, "node: found 'mail9', expected one of mail1, mail2;"),
        (["-e", "seat=seat2"], 0, "seat2: already served here."),
    ],
)
def test_nothing_is_forced(site, arguments, exit_code, sentence):
    code, output = promote(site, *arguments)
    assert code == exit_code and sentence in output and "--force" not in site.read("mail2/calls"), output


def test_a_refusal_of_the_replicator_is_final(site):
    site.write("mail2/promote.err", "mail1 is primary and answers.")
    code, output = promote(site, "-e", "confirm=mail2")
    assert code == 2 and "seat1 cannot be promoted on mail2: mail1 is primary and answers." in output, output
    assert "--force" not in site.read("mail2/calls")


def test_several_seats(site):
    isolated = {**SERVED, "role": "suspect"}
    site.write("mail2/promoted.out", {"seats": {"seat1": SERVED, "seat2": SERVED, "seat3": isolated}})
    code, output = promote(site, "-e", '{"seat": ["seat1", "seat2", "seat3"], "confirm": "mail2"}')
    assert code == 0 and "mail2 serves seat1, seat2, seat3." in output, output
    forced = [line for line in site.read("mail2/calls").splitlines() if "--force" in line]
    assert forced == ["promote seat1 --force", "promote seat3 --force"]


def test_a_promotion_without_effect_fails(site):
    code, output = promote(site, "-e", "confirm=mail2")
    assert code == 2 and "does not serve seat1 after the promotion" in output and "never filled." in output, output
