"""How the benchmarks reach the nodes of a lab (LAB)."""

import json
import os
import subprocess

LAB = os.environ["LAB"]


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def on(node, *command):
    return run("podman", "exec", f"{LAB}-{node}", *command)


def bring_clients():
    run("ansible-playbook", "playbooks/test-service.yml", "--limit", "outside", "-e", "test_service_args=--collect-only")
    run("podman", "cp", "tests/bench/load.py", f"{LAB}-outside:/root/e2e/load.py")


def load(what, *numbers):
    """What load.py says of the first service address."""
    address = json.loads(on("outside", "cat", "/root/e2e/site.json"))["vips"][0]
    return json.loads(on("outside", "env", "-C", "/root/e2e", "E2E_SITE=site.json", "python3", "load.py", what, address, *map(str, numbers)))
