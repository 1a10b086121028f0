"""The tasks that bind mail stores to the directory. node/tests/test_directory_identity.py has a real database."""

import subprocess

from replicated_site import ReplicatedSite

IDENTITY = "20260101-100000-000001"
PSQL = f"""#!/bin/sh
case $(cat) in
    *pg_is_in_recovery*) echo f ;;
    *pg_tables*) echo accounts mailboxes ;;
    *applied_at*) echo {IDENTITY} ;;
    *) echo a.test/anna ;;
esac
"""


def test_a_store_is_adopted_while_a_node_is_down_and_a_foreign_one_is_refused(tmp_path):
    site = ReplicatedSite(tmp_path)
    site.write("programs/psql", PSQL)
    site.write("mail2/store/a.test/anna/mail", "")
    site.write("extra.yml", {"ansible_become": False, "mail_store_path": "{{ __replicator_root }}/store"})
    mark = {"ansible.builtin.include_role": {"name": "directory", "tasks_from": "mark_store"}}
    swap = {"ansible.builtin.raw": f"echo 20200101-100000-000001 >{tmp_path}/mail2/store/.directory"}
    play = {
        "hosts": "mail2",
        "gather_facts": False,
        "module_defaults": {"mail.ha.mail_store_identity": {"record": f"{tmp_path}/record"}},
        "tasks": [mark, swap, mark],
    }
    code, output = site.play([play], ["mail1", "mail2"], "-e", "@extra.yml", down=("mail1",))
    assert site.read("record") == f"{IDENTITY}\n", output
    assert code == 2 and "mail.ha.restore -e what=directory" in output, output
    assert site.read("mail2/store/.directory").startswith("2020")


def test_marking_waits_for_a_store_that_cannot_be_written_yet(tmp_path):
    site = ReplicatedSite(tmp_path)
    site.write("programs/psql", PSQL)
    site.write("mail2/store/.copy", "")
    site.write("extra.yml", {"ansible_become": False, "mail_store_path": "{{ __replicator_root }}/store"})
    # The first attempt writes the mark, and fails on the record's missing parent.
    repair = "for _ in $(seq 600); do sleep 1; test -e mail2/store/.directory && sleep 1 && exec mkdir late; done"
    play = {
        "hosts": "mail2",
        "gather_facts": False,
        "module_defaults": {"mail.ha.mail_store_identity": {"record": f"{tmp_path}/late/record"}},
        "tasks": [{"ansible.builtin.include_role": {"name": "directory", "tasks_from": "mark_store"}}],
    }
    with subprocess.Popen(["sh", "-c", repair], cwd=tmp_path) as process:
        code, output = site.play([play], ["mail1", "mail2"], "-e", "@extra.yml")
        process.kill()
    assert code == 0 and site.read("late/record") == f"{IDENTITY}\n", output
