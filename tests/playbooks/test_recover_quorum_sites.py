"""mail.ha.recover_quorum with two sites: what it demands, and when it calls the site agent, which only leaves a trace."""

from pathlib import Path

import pytest
from replicated_site import ReplicatedSite, plays_of

NODES = ["mail1", "mail2", "mail3"]
CHECK, PLAN, SHOW, RESTORE, FINISH = plays_of("recover-quorum.yml", "1.", "3.", "4.", "5.", "6.")
ALL = "mail1,mail2,site_b"
PROGRAM = """#!/bin/sh
cd "${0%/usr/*}"
echo "$*" >>calls
[ ! -e "$2.code" ] || { echo Refused. >&2; exit "$(cat "$2.code")"; }
[ "$1" != status ] || exec echo '{"mode": "active"}'
echo "Said at $2."
"""
PLANNED = {
    "__recovery_plan": {
        "leader": "mail3",
        "text": "Directory.",
        "complete_until": 1,
        "record": {"recoveries": [{"id": "x"}]},
    },
    "__recovery_mail": {"text": "Seats.", "refusals": []},
}


def only(play: dict, *names: str) -> dict:
    """Without the tasks that need daemons."""
    return play | {"tasks": [task for task in play["tasks"] if task["name"].startswith(names)]}


PLAYS = [
    CHECK | {"tasks": [*CHECK["tasks"], {"ansible.builtin.set_fact": PLANNED}]},
    only(PLAN, "Read what is lost"),
    SHOW,
    only(RESTORE, "Stop here", "Make this the active", "Wait until the site"),
    only(FINISH, "Stop here", "Give up", "Say what"),
]


@pytest.fixture(name="site")
def fixture_site(tmp_path: Path) -> ReplicatedSite:
    site = ReplicatedSite(tmp_path)
    site.write("mail3/usr/local/lib/ha-mail/site", PROGRAM)
    addresses = {"site_a": {node: f"192.0.2.{node[-1]}" for node in NODES}, "site_b": {"far1": "192.0.2.61"}}
    sites = [
        {"name": name, "mailservers": hosts, "databases": hosts, "client_addresses": ["192.0.2.100"]}
        for name, hosts in addresses.items()
    ]
    variables = {"mail_sites": sites, "mail_state_dir": str(tmp_path / "state"), "mail_service_name": "mail.test"}
    hosts = {node: {"__site_root": str(tmp_path / node)} for node in NODES}
    site.write("site.yml", {"all": {"vars": variables}, "site_a": {"hosts": hosts}})
    return site


def recover(site: ReplicatedSite, lost: str, confirm: str, *arguments: str) -> tuple[int, str, list[str]]:
    options = ("-i", "site.yml", "-e", f"lost={lost} confirm={confirm}", *arguments)
    code, output = site.play(PLAYS, NODES, *options, down=("mail1", "mail2"))
    return code, output, site.read("mail3/calls").splitlines()


def test_the_other_site_is_announced_and_given_up(site: ReplicatedSite) -> None:
    code, output, calls = recover(site, ALL, "site_b,mail2,mail1")
    assert code == 0 and "Said at preview. Directory. Seats." in output and "remove mail_sites" in output, output
    steps = [f"recover {step} mail1 mail2" for step in ("preview", "open", "remove")]
    assert calls == [*steps[:2], "status --json", steps[2]]
    assert "Said at preview." in site.read("state/recoveries/x.json")


def test_a_single_site_asks_no_site_agent(site: ReplicatedSite) -> None:
    code, output, calls = recover(site, "mail1,mail2", "mail1,mail2", "-e", '{"mail_sites": []}')
    assert (code, calls) == (0, []) and "without mail1, mail2." in output and "mail_sites" not in output, output


@pytest.mark.parametrize(
    ("lost", "confirm", "preview_code", "refusal"),
    [
        ("mail1,mail2", "mail1,mail2", 0, f"give it up: -e lost={ALL}."),
        ("site_b", "site_b", 0, "mail.ha.remove_site gives it up"),
        ("mail1,mail2,site_a", "", 0, "lost: found 'site_a'"),
        (ALL, "mail1,mail2", 0, f"add -e confirm={ALL}."),
        (ALL, ALL, 1, "Refused. Nothing was changed."),
        (ALL, "", 2, "MAY BE LOST: all that site_b has received."),
    ],
)
def test_refusals_change_nothing(
    site: ReplicatedSite, lost: str, confirm: str, preview_code: int, refusal: str
) -> None:
    if preview_code:
        site.write("mail3/preview.code", str(preview_code))
    code, output, calls = recover(site, lost, confirm)
    assert code == 2 and refusal in output and set(calls) <= {"recover preview mail1 mail2"}, output


def test_a_site_that_does_not_open_ends_the_run(site: ReplicatedSite) -> None:
    site.write("mail3/open.code", "1")
    code, output, calls = recover(site, ALL, ALL)
    assert code == 2 and "could not be given up. Refused." in output and calls[-1].startswith("recover open"), output
