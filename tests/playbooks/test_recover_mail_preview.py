"""What recover_quorum says about the mail on a site without a backup host, and when it cannot say anything."""

import pytest
from replicated_site import ReplicatedSite, plays_of

from tests.support import ROOT

NODES = ["mail1", "mail2", "mail3"]


def preview(site, lost, down):
    told = {"hosts": "localhost", "gather_facts": False}
    plays = [
        told | {"tasks": [{"ansible.builtin.set_fact": {"__recovery_lost": lost}}]},
        *plays_of("_recover_mail_preview.yml", "Read what the surviving", "Read what the backup", "Plan"),
        told | {"tasks": [{"ansible.builtin.debug": {"msg": "{{ __recovery_mail.text }}"}}]},
    ]
    return site.play(plays, NODES, "--check", down=down)


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    site = ReplicatedSite(tmp_path)
    site.install("mail3", {"seat1": ["mail1", "mail3"], "seat2": ["mail1", "mail2"]})
    site.write("mail3/srv/mail/.copy", "disk")
    state = {"mark": "disk", "seats": {"seat1": {"filled": True, "complete_until": 60}}}
    site.write("mail3/srv/mail/.replication/seats.json", state)
    return site


def test_without_a_backup_host_it_announces_empty_mailboxes_and_asks_no_lost_node(site):
    code, output = preview(site, ["mail1", "mail2"], ("mail1", "mail2"))
    assert code == 0, output
    assert "seat1: mail3 serves its copy. MAY BE LOST: changes after 1970-01-01 00:01:00 UTC" in output
    assert "seat2: no complete copy survives, and there is no backup. mail3 serves them EMPTY" in output
    assert not site.read("ssh.calls")


def test_a_survivor_that_cannot_be_read_does_not_count_as_empty(site):
    (site.directory / "mail3/srv/mail/.copy").unlink()
    code, output = preview(site, ["mail1"], ("mail1", "mail2"))
    assert code and "mail2 cannot tell which mail it has" in output and "expected a readable mail disk" in output


def test_a_rebuilt_node_learns_of_the_pending_restore_and_names_mailboxes_without_an_account(site):
    site.write("mail3/etc/ha-mail/unrestored-seats.json", {"seat2": 100})
    for home in ("a.test/known+1", "a.test/newer+2", ".replication/retired"):
        site.write(f"disk/{home}/file", "")
    salvaged = {
        "replicator_mail_path": str(site.directory / "disk"),
        "__replicator_salvaged": {"stdout_lines": ["a.test/known+1"]},
    }
    tasks = [
        {"ansible.builtin.include_tasks": "tasks/share-unrestored-seats.yml", "vars": {"node": "mail1"}},
        {"ansible.builtin.include_tasks": str(ROOT / "roles/replicator/tasks/unknown_mailboxes.yml"), "vars": salvaged},
    ]
    code, output = site.play([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}], NODES, down=("mail2",))
    assert code == 0 and "no account has them: a.test/newer+2. They stay" in output, output
    assert site.read("mail1/etc/ha-mail/unrestored-seats.json") == '{"seat2": 100}'


@pytest.mark.parametrize(("engine", "refusals"), [("glusterfs", 1), ("mounted", 0)])
def test_only_a_shared_store_with_bricks_needs_most_of_them(site, engine, refusals):
    told = {"hosts": "localhost", "gather_facts": False}
    plays = [
        told | {"tasks": [{"ansible.builtin.set_fact": {"__recovery_lost": ["mail1", "mail2"]}}]},
        *plays_of("_recover_mail_preview.yml", "Read what the surviving", "Plan"),
        told | {"tasks": [{"ansible.builtin.assert": {"that": f"__recovery_mail.refusals | length == {refusals}"}}]},
    ]
    store = f"mail_store_strategy=shared mail_store_engine={engine}"
    code, output = site.play(plays, NODES, "-e", store, down=("mail1", "mail2"))
    assert code == 0, output
