"""site.yml keeps the stored placement and converts a dsync site: its own plays around a stand-in for the roles."""

from __future__ import annotations

import json

import pytest
from replicated_site import PACKAGE, ReplicatedSite, plays_of

NODES = ["mail1", "mail2", "mail3"]
# No order of the hosts gives this one.
STORED = {
    "seat1": ["mail3", "mail1"],
    "seat2": ["mail3", "mail2"],
    "seat3": ["mail2", "mail1"],
    "seat4": ["mail2", "mail3"],
    "seat5": ["mail1", "mail3"],
    "seat6": ["mail1", "mail2"],
}
TLSA, PLAN = plays_of("_site_begin.yml", "Check that no TLSA", "Check that the mailbox")
MAIL_SERVERS, SEATS = plays_of("site.yml", "6. Mail servers", "8. Service VIPs")
BEGIN, FINISH = {**MAIL_SERVERS, "roles": []}, {**SEATS, "pre_tasks": [], "roles": []}
FIRST = {
    "hosts": "mailservers",
    "gather_facts": False,
    "tasks": [{"ansible.builtin.ping": None, "failed_when": "inventory_hostname == broken | default('')"}],
}
ROLES = {
    "hosts": "mailservers",
    "gather_facts": False,
    "tasks": [
        {"ansible.builtin.import_role": {"name": "replicator", "tasks_from": "seats"}, "tags": ["replicator"]},
        {
            "ansible.builtin.file": {"path": f"{{{{ __replicator_root }}}}/{PACKAGE}/waiting.py", "state": "absent"},
            "tags": ["replicator"],
        },
        {
            "ansible.builtin.copy": {
                "content": "{{ keepalived_instances[-6:] | to_json }}",
                "dest": "{{ __replicator_root }}/keepalived",
            },
            "vars": {"mail_service_vips": []},
            "tags": ["keepalived"],
        },
    ],
}
SITE = [PLAN, FIRST, BEGIN, ROLES, FINISH]


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    site = ReplicatedSite(tmp_path)
    for node in NODES:
        site.install(node, STORED)
    return site


@pytest.fixture(name="old")
def fixture_old(site):
    for node in NODES:
        site.install(node, STORED, dsync=True)
    return site


def configured(site, node):
    return {seat["name"]: seat["holders"] for seat in json.loads(site.read(f"{node}/keepalived") or "[]")}


def stored(site, node):
    return json.loads(site.read(f"{node}/etc/ha-mail/placement.json") or "{}")


def test_a_site_keeps_its_placement_in_another_order_and_with_a_node_down(site):
    code, output = site.play([TLSA, *SITE], NODES[::-1], "-e", "mail_service_name=mail.test", down=("mail3",))
    assert code == 4, output
    assert configured(site, "mail1") == configured(site, "mail2") == stored(site, "mail1")["seats"] == STORED
    assert site.read("mail1/calls") == site.read("systemctl.calls") == ""


def test_a_rebuilt_node_gets_the_newest_placement_from_nodes_outside_the_limit(site):
    newer = {**STORED, "seat1": ["mail3", "mail4"]}
    nodes = [*NODES, "mail4"]
    site.write("mail3/etc/ha-mail/placement.json", {"serial": 2, "mailservers": nodes, "seats": newer})
    code, output = site.play(SITE, nodes, "--limit=mail4", "--tags=keepalived", down=("mail1",))
    assert code == 0 and configured(site, "mail4") == newer, output


def test_a_new_mailserver_gets_seats_only_when_all_copies_are_in_sync(site):
    nodes = ["mail4", *NODES]
    site.write("mail2/wait.err", "3 mailboxes wait.")
    code, output = site.play(SITE, nodes)
    assert code == 2 and "mail2: 3 mailboxes wait. The placement is unchanged." in output and "[ping]" not in output
    (site.directory / "mail2/wait.err").unlink()
    code, output = site.play(SITE, nodes, "-e", "broken=mail4")
    assert code == 2 and "would change without mail4" in output and stored(site, "mail1") == {}, output
    code, output = site.play(SITE, nodes, "--check")
    assert code == 0 and "-> mail4" in output and stored(site, "mail1") == {}, output
    code, output = site.play(SITE, nodes)
    assert code == 0 and "tidy /srv/mail" in site.read("mail1/calls"), output
    assert all(configured(site, node) == stored(site, "mail1")["seats"] for node in nodes)
    assert sum("mail4" in holders for holders in configured(site, "mail4").values()) == 2


def test_a_lost_mailserver_can_be_deleted_from_the_inventory(site):
    for node in ("mail1", "mail3"):
        site.write(f"{node}/wait.err", "mail2 does not answer.")
        taken_over = site.read(f"{node}/status.out").replace('2", "serving": false', '2", "serving": true')
        site.write(f"{node}/status.out", taken_over)
    code, output = site.play(SITE, ["mail1", "mail3"])
    assert code == 0 and "tidy" not in site.read("mail1/calls"), output
    assert all(sorted(holders) == ["mail1", "mail3"] for holders in stored(site, "mail3")["seats"].values())


def test_remove_node_checks_first_and_gives_the_seats_away(site):
    (check,) = plays_of("remove-node.yml", "2.")
    code, output = site.play([{**check, "tasks": check["tasks"][:1]}], NODES, "-e", "node=mail1")
    assert code == 0 and "seat1: mail3, mail1 ->" in output, output
    code, output = site.play(SITE, NODES, "--limit=!mail1", "-e", '{"remove_node_leaving": ["mail1"]}')
    assert code == 0 and stored(site, "mail2")["mailservers"] == ["mail2", "mail3"], output


def test_the_conversion_is_resumed_and_then_not_repeated(old):
    old.write("mail2/run/ha-mail/copies/seat6", "-254\n")
    old.write("mail2/wait.err", "no progress.")
    code, output = old.play(SITE, NODES)
    assert code == 2 and "mail2 are not all on two mailservers: no progress." in output, output
    weights = {seat: old.read(f"mail2/run/ha-mail/copies/{seat}").strip() for seat in ("seat2", "seat3", "seat6")}
    assert weights == {"seat2": "-253", "seat3": "0", "seat6": "-254"}
    assert old.read("mail2/etc/ha-mail/store-conversion")
    (old.directory / "mail2/wait.err").unlink()
    for _run in range(2):
        code, output = old.play(SITE, NODES)
        assert code == 0 and not old.read("mail2/etc/ha-mail/store-conversion"), output
        assert old.read("systemctl.calls") == "stop ha-mail-replicator.service\n" * 3
        assert old.read("mail2/calls") == "wait 300\n" * 2


@pytest.mark.parametrize(
    "arguments, sentence",
    [
        (["--limit=mail1"], "this run leaves out mail2, mail3."),
        (["--skip-tags=replicator"], "this run leaves out role replicator."),
        (["-e", "broken=mail2"], "would be converted to the one-way replicator without mail2"),
        (["--check"], ""),
        (["--tags=directory", "--limit=mail1"], ""),
    ],
)
def test_a_partial_run_leaves_an_old_site_alone(old, arguments, sentence):
    code, output = old.play(SITE, NODES, *arguments)
    assert code == (2 if sentence else 0) and sentence in output, output
    assert old.read("systemctl.calls") == old.read("mail1/etc/ha-mail/store-conversion") == ""
    assert old.read("mail1/run/ha-mail/copies/seat1") == "0\n"


@pytest.mark.parametrize(
    "playbook, nodes, sentence",
    [
        ("upgrade-node.yml", NODES, "leaves out mail2, mail3. Expected all mailservers to be converted together"),
        ("rebuild-node.yml", NODES, "leaves out mail2, mail3. Expected all mailservers to be converted together"),
        ("add-node.yml", [*NODES, "mail4"], "still have to be converted"),
    ],
)
def test_playbooks_for_one_node_refuse_an_old_site(old, playbook, nodes, sentence):
    (play,) = plays_of(playbook, "2.")
    tasks = [task for task in play["tasks"] if task.get("ansible.builtin.include_role", {}).get("tasks_from") == "plan"]
    code, output = old.play([{**play, "tasks": tasks}, FIRST], nodes, "-e", "node=mail1 configure=true")
    assert code == 2 and sentence in output and "[ping]" not in output, output


@pytest.mark.parametrize(
    "arguments, shown, run", [([], True, True), (["--check"], True, False), (["-e", "only=lb1"], False, False)]
)
def test_upgrade_converts_before_any_turn(old, arguments, shown, run):
    find, convert = plays_of("upgrade.yml", "2.", "3.")
    find["tasks"] = [task for task in find["tasks"] if task["name"].startswith("See whether the mailservers")]
    convert["tasks"][0] = {"ansible.builtin.set_fact": {"__upgrade_plan": {"turns": [], "text": "No turns."}}}
    code, output = old.play([find, convert], NODES, *arguments)
    assert code == 0 and ("First, conversion of mail1, mail2, mail3" in output) == shown, output
    assert ("--tags=directory,dovecot,replicator,queue_journal" in old.read("ansible-playbook.calls")) == run


def test_an_upgrade_of_other_nodes_compares_mail_servers_with_their_stored_placement(site):
    (find,) = plays_of("upgrade.yml", "2.")
    find["tasks"] = [task for task in find["tasks"] if "__replicated" in task.get("when", "")]
    code, output = site.play([find, {**ROLES, "tasks": ROLES["tasks"][-1:]}], NODES, "-e", "only=lb1")
    assert code == 0 and configured(site, "mail1") == STORED, output
