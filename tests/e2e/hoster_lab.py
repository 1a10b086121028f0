"""The labs of three machines, LAYOUT=hoster and LAYOUT=three, as their tests see them."""

import json
import os
import pathlib
import subprocess
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
LAB = os.environ["LAB"]
NODES = ("mail1", "mail2", "mail3")


def run(*command, check=True, timeout=900, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=timeout, check=False, cwd=ROOT, **options)
    assert not check or result.returncode == 0, f"{command}:\n{result.stdout[-4000:]}\n{result.stderr[-2000:]}"
    return result


def on(node, script, **options):
    return run("podman", "exec", "-i", f"{LAB}-{node}", "bash", "-ec", script, **options)


def address(node, interface):
    return json.loads(on(node, f"ip -json -4 address show {interface}").stdout)[0]["addr_info"][0]["local"]


def public(node):
    return address(node, f"rent{node[-1]}0")


def until(condition, seconds, what):
    """The seconds that it took."""
    began = time.monotonic()
    while not condition():
        assert time.monotonic() < began + seconds, f"not within {seconds} s: {what}"
        time.sleep(0.2)
    return time.monotonic() - began


def greets(where):
    """Whether a foreign server gets an SMTP greeting there."""
    return on("outside", f"echo QUIT | nc -w 2 {where} 25", check=False).stdout.startswith("220")


def is_healthy(*arguments):
    return run("ansible-playbook", "playbooks/check-health.yml", *arguments, check=False).returncode == 0
