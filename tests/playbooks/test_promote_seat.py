"""promote-seat.yml forces nothing without a confirmation, and succeeds only when the node serves."""

from __future__ import annotations

import pytest
from replicated_site import ReplicatedSite, plays_of

from tests.support.playbook_cases import Case, run_cases

PLAYS = plays_of("promote-seat.yml", "1.", "2.")
SERVED = {"role": "primary", "serving": True, "refused": ""}
REFUSED = {"role": "replica", "serving": False, "refused": "This disk was never filled."}
PROMOTED = {"seats": {"seat1": SERVED, "seat2": SERVED, "seat3": {**SERVED, "role": "suspect"}}}
OPTIONS = {"node": "mail2", "seat": "seat1", "__promote_retries": 1}
CASES = {
    "unconfirmed": {},
    "wrongly-confirmed": {"confirm": "yes"},
    "unknown-node": {"confirm": "mail9", "node": "mail9"},
    "served": {"seat": "seat2"},
    "refused": {"confirm": "mail2"},
    "several": {"seat": ["seat1", "seat2", "seat3"], "confirm": "mail2"},
    "without-effect": {"confirm": "mail2"},
    # Last, because only the refusal of the first play keeps the second one from forcing seat1.
    "unknown-seat": {"confirm": "mail2", "seat": "seat1,seat9"},
}


def install(site, root):
    site.install(root, {})
    site.write(f"{root}/status.out", {"seats": {"seat1": REFUSED, "seat2": SERVED, "seat3": REFUSED}})
    site.write(f"{root}/promote.out", "3 mailboxes would be empty.\n")


def promote(site, plays, *arguments):
    return site.play(plays, ["mail1", "mail2"], *arguments, down=("mail1",))


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    """Each case has a directory of its name, in place of that of mail2."""
    site = ReplicatedSite(tmp_path_factory.mktemp("site"))
    for name in CASES:
        install(site, name)
    site.write("refused/promote.err", "mail1 is primary and answers.")
    site.write("several/promoted.out", PROMOTED)
    return site


@pytest.fixture(name="outcomes", scope="module")
def fixture_outcomes(site):
    cases = {
        name: Case(PLAYS, {**OPTIONS, **options, "__replicator_root": str(site.directory / name)})
        for name, options in CASES.items()
    }
    return run_cases(lambda plays: promote(site, plays), cases)


@pytest.mark.parametrize(
    "case, exit_code, sentence",
    [
        ("unconfirmed", 2, "add -e confirm=mail2."),
        ("wrongly-confirmed", 2, "confirm: found 'yes', expected mail2;"),
        ("unknown-seat", 2, "seat: found 'seat9', expected one or more of seat1,"),
        ("unknown-node", 2, "node: found 'mail9', expected one of mail1, mail2;"),
        ("served", 0, "seat2: already served here."),
        ("refused", 2, "seat1 cannot be promoted on mail2: mail1 is primary and answers."),
    ],
)
def test_nothing_is_forced(site, outcomes, case, exit_code, sentence):
    code, output = outcomes[case]
    assert code == exit_code and sentence in output and "--force" not in site.read(f"{case}/calls"), output


def test_check_mode_shows_the_loss_and_forces_nothing(tmp_path):
    site = ReplicatedSite(tmp_path)
    install(site, "mail2")
    code, output = promote(site, PLAYS, "-e", "node=mail2 seat=seat1 confirm=mail2", "--check")
    assert code == 0 and "3 mailboxes would be empty." in output and "--force" not in site.read("mail2/calls"), output


def test_several_seats(site, outcomes):
    code, output = outcomes["several"]
    assert code == 0 and "mail2 serves seat1, seat2, seat3." in output, output
    forced = [line for line in site.read("several/calls").splitlines() if "--force" in line]
    assert forced == ["promote seat1 --force", "promote seat3 --force"]


def test_a_promotion_without_effect_fails(outcomes):
    code, output = outcomes["without-effect"]
    assert code == 2 and "does not serve seat1 after the promotion" in output and "never filled." in output, output
