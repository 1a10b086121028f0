"""Runs playbooks as AWX 24 does: through ansible-runner, with AWX's environment and an inventory script."""

import configparser
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import ansible_runner
import yaml

ROOT = Path(__file__).resolve().parents[2]
JOB_VARIABLES = yaml.safe_load((ROOT / "playbooks/awx.yml").read_text(encoding="utf-8"))[0]["vars"]["__awx_job_vars"]


def inventory_script(exported):
    """What AWX gives to a job after it has imported the output of ansible-inventory."""
    groups = {name: group for name, group in sorted(exported.items()) if name not in ("all", "ungrouped", "_meta")}
    groups = {name: group | {"hosts": sorted(group.get("hosts", []))} for name, group in groups.items()}
    ungrouped = sorted(exported.get("ungrouped", {}).get("hosts", []))
    hosts = sorted({*ungrouped, *(host for group in groups.values() for host in group["hosts"])})
    hostvars = {
        host: exported["_meta"]["hostvars"].get(host, {})
        | {
            "remote_host_enabled": "true",
            "remote_host_id": number,
            "remote_tower_enabled": "true",
            "remote_tower_id": number,
        }
        for number, host in enumerate(hosts, 1)
    }
    data = {
        "all": {"vars": exported["all"].get("vars", {}), "hosts": ungrouped, "children": list(groups)},
        **groups,
        "_meta": {"hostvars": hostvars},
    }
    return f"#!{sys.executable}\nprint({json.dumps(data)!r})\n"


class Project:
    """A repository at ``root`` with the hosts file ``source``. ``image`` holds the installed collections."""

    def __init__(self, root, source, scratch, environment=None, image="/usr/share/ansible/collections"):
        self.root, self.source, self.scratch = root, source, scratch
        config = configparser.ConfigParser()
        config.read(root / "ansible.cfg")
        self.environment = {
            "ANSIBLE_HOST_KEY_CHECKING": "False",
            "ANSIBLE_INVENTORY_UNPARSED_FAILED": "True",
            "ORIGINAL_STDOUT_CALLBACK": "mail.ha.screen",
            "ANSIBLE_NOCOLOR": "1",
            "PYTHONPATH": "",
            **(environment or {}),
        }
        for kind, default in (("collections", str(image)), ("roles", "/usr/share/ansible/roles")):
            paths = [f"/runner/requirements_{kind}", config["defaults"].get(f"{kind}_path"), default]
            self.environment[f"ANSIBLE_{kind.upper()}_PATH"] = ":".join(filter(None, paths))
        exported = self.command("ansible-inventory", "-i", source, "--list", "--export")
        assert exported.returncode == 0, exported.stderr
        self.script = inventory_script(json.loads(exported.stdout))

    def command(self, *command):
        """Run a command in the repository, with the environment of a job."""
        settings = [f"{name}={value}" for name, value in self.environment.items()]
        return subprocess.run(
            ["env", *settings, *command],
            cwd=self.root,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=1800,
            check=False,
        )

    def run(self, playbook, options="", **variables):
        """Run a job -> (exit code, output, data of the final event, which is {} if there was none)."""
        private = Path(tempfile.mkdtemp(dir=self.scratch))
        hosts = private / "inventory/hosts"
        hosts.parent.mkdir()
        hosts.write_text(self.script, encoding="utf-8")
        hosts.chmod(0o700)
        job = ansible_runner.run(
            private_data_dir=str(private),
            project_dir=str(self.root),
            playbook=str(playbook),
            inventory=str(hosts),
            cmdline=f"-u root {options}",
            envvars=self.environment,
            quiet=True,
            timeout=3600,
            extravars={
                **JOB_VARIABLES,
                "inventory_dir": str(self.source.parent),
                "awx_job_id": 7,
                "awx_job_template_name": "a job",
                **variables,
            },
        )
        stats = next((event["event_data"] for event in job.events if event["event"] == "playbook_on_stats"), {})
        with job.stdout as output:
            return job.rc, output.read(), stats
