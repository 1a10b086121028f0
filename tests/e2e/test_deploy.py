"""The module deploy with systemd, apt and handlers, on a unit of its own. Runs on the control host of a lab."""

import json

import pytest

from tests.support import playbooks
from tests.support.nodes import on

NODE, NAME = "mail2", "deploy-test"
UNIT = f"""[Service]
ExecStartPre=/bin/sh -c 'echo start >>/run/{NAME}.log'
ExecStart=/bin/sleep 3600
ExecReload=/bin/sh -c 'echo reload >>/run/{NAME}.log'
[Install]
WantedBy=multi-user.target
"""
SECRET = "never-show-this"


def on_node(script):
    return on(NODE, "sh", "-c", script, check=False, timeout=None).split()


def events():
    return on_node(f"cat /run/{NAME}.log; rm /run/{NAME}.log")


@pytest.fixture(name="deploy")
def fixture_deploy(tmp_path):
    def deploy(*arguments, state="present", setting="1", plugin="present", interrupted=False):
        task = {
            "state": state,
            "record": f"/run/{NAME}.json",
            "packages": ["nmap"],  # the lab's lists have only the packages of the roles and of lab/vars.yml
            "users": [{"name": NAME}],
            "files": [
                {"path": f"/etc/{NAME}", "state": "directory", "purge": True},
                {"path": f"/etc/{NAME}/conf", "content": SECRET + setting, "owner": NAME, "mode": "0600"},
                {"path": f"/etc/{NAME}/plugin", "content": "", "state": plugin},
                {"path": f"/etc/systemd/system/{NAME}.service", "content": UNIT},
            ],
            "units": [
                {
                    "name": f"{NAME}.service",
                    "reload_on": [f"/etc/{NAME}/conf"],
                    "restart_on": [f"/etc/{NAME}/plugin"],
                    "restart_handler": "Restart",
                }
            ],
        }
        play = {
            "hosts": NODE,
            "gather_facts": False,
            "tasks": [{"mail.ha.deploy": task}, {"fail": {}, "when": interrupted}],
            "handlers": [{"name": "Restart", "command": f"systemctl restart {NAME}"}],
        }
        (tmp_path / "play.yml").write_text(json.dumps([play], indent=2))
        code = 2 if interrupted else 0
        done = playbooks.run(tmp_path / "play.yml", "--diff", "-vvv", *arguments, code=code, timeout=None)
        assert SECRET not in done.output
        return done.stdout

    yield deploy
    on_node(
        f"systemctl disable --now {NAME}; rm -rf /etc/{NAME} /etc/systemd/system/{NAME}.service /run/{NAME}.*; "
        f"systemctl daemon-reload; userdel {NAME}; apt-get -qy purge --autoremove nmap"
    )


def test_the_life_of_a_unit(deploy):
    preview = deploy("--check")
    assert "apt install nmap" in preview and f"systemctl start {NAME}" in preview
    assert on_node(f"ls -d /etc/{NAME} /run/{NAME}.* /usr/bin/nmap; id {NAME}") == []
    deploy()
    assert events() == ["start"] and on_node(f"stat -c %U /etc/{NAME}/conf /usr/bin/nmap") == [NAME, "root"]
    assert "changed=0" in deploy() and events() == []
    deploy(setting="2")
    assert events() == ["reload"]

    # A deleted file leaves no modification time.
    deploy(setting="2", plugin="absent", interrupted=True)
    assert events() == []
    deploy(setting="2", plugin="absent")
    assert events() == ["start"]
    assert "changed=0" in deploy(setting="2", plugin="absent")

    on_node(
        f"systemctl disable --now {NAME}; ln -sf /dev/null /etc/systemd/system/{NAME}.service; systemctl daemon-reload"
    )
    deploy()
    assert events() == ["start"] and on_node(f"systemctl is-enabled {NAME}") == ["enabled"]
    deploy(state="absent")
    assert on_node(f"find /etc -name '{NAME}*'; systemctl is-active {NAME}") == ["inactive"]
    assert "changed=0" in deploy(state="absent")
    assert on_node(f"journalctl --since=-15min | grep -c {SECRET}") == ["0"]
