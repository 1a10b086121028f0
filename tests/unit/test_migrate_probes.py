"""migrate-store.yml's batches and its calls to the probers, run by Ansible with stand-ins for runuser and ssh."""

import json
import os
import pathlib
import subprocess
import sys

import yaml

PLAYBOOKS = pathlib.Path(__file__).resolve().parents[2] / "playbooks"


def test_probe_accounts_move_last_and_announced_even_with_a_monitor_down(tmp_path):
    plays = yaml.safe_load((PLAYBOOKS / "migrate-store.yml").read_text())
    [play] = [one for one in plays if one.get("hosts") == "mailservers"]
    [loop] = [task for task in play["tasks"] if "loop" in task]
    [move] = [one for one in yaml.safe_load((PLAYBOOKS / "tasks/migrate-mailboxes.yml").read_text()) if "always" in one]
    stand_in = {"command": "runuser {{ __migrate_batch | map(attribute='address') | join(',') }}", "run_once": True}
    places = [{"address": one, "moved": False} for one in ("s1@probe.test", "a@a.test", "s2@probe.test", "z@z.test")]
    play["vars"] |= {
        "__migrate_places": {"stdout": json.dumps(places)},
        "__monitored": True,
        "prober_seats": ["s1", "s2"],
        "prober_domain": "probe.test",
        "at_once": 1,
        "ansible_python_interpreter": sys.executable,
    }
    (tmp_path / "tasks").mkdir()
    for name, text in {
        "play.yml": yaml.safe_dump([{**play, "tasks": [loop]}]),
        "tasks/migrate-mailboxes.yml": yaml.safe_dump(
            [{"block": [move["block"][0], stand_in], "always": move["always"][-1:]}]
        ),
        "hosts": "[mailservers]\nmail[1:2] ansible_connection=local\n"
        f"[monitors]\ndown ansible_connection=ssh ansible_ssh_executable={tmp_path}/ssh\nmail2\n",
        "ansible.cfg": "",
        "ssh": "#!/bin/sh\nexit 255\n",
        "runuser": f'#!/bin/sh\nfor last; do :; done\necho "$last" >>{tmp_path}/calls\n',
    }.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755 if text.startswith("#!") else 0o644)
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}", "ANSIBLE_CONFIG": f"{tmp_path}/ansible.cfg"}
    subprocess.run(["ansible-playbook", "-i", "hosts", "play.yml"], cwd=tmp_path, env=environment, check=True)
    calls = (tmp_path / "calls").read_text().split()
    assert calls == ["a@a.test", "z@z.test", "pause", "s1@probe.test,s2@probe.test", "resume"]
