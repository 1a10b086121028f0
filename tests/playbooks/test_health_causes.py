"""The gate says why it got no report. Real ansible-playbook and role; sudo and ssh are programs that refuse."""

import sys

from test_cluster_gate import LIVE, fixture_play, gate  # noqa: F401


def refusing(path, message, code):
    path.write_text(f"#!/bin/sh\necho '{message}' >&2\nexit {code}\n", encoding="utf-8")
    path.chmod(0o755)
    return str(path)


def test_the_verdict_names_the_cause(play, tmp_path):
    remote = {"ansible_host": "127.0.0.1", "ansible_python_interpreter": sys.executable}
    result = play(
        {
            "live1": LIVE,
            "nosudo": {
                **LIVE,
                "ansible_become": True,
                "ansible_become_user": "nobody",
                "ansible_pipelining": True,
                "ansible_become_exe": refusing(tmp_path / "sudo", "sudo: a password is required", 1),
            },
            "nokey": {
                **remote,
                "ansible_ssh_executable": refusing(tmp_path / "a", "Host key verification failed.", 255),
            },
            "denied": {
                **remote,
                "ansible_ssh_executable": refusing(tmp_path / "b", "Permission denied (publickey).", 255),
            },
        },
        [gate()],
    )
    for sentence in (
        "nosudo gave no report: sudo needs a password",
        "nokey gave no report: its ssh host key is not",
        "denied gave no report: ssh refused the login",
    ):
        assert sentence in result.output, result
    assert result.code != 0 and "could not be reached" not in result.output
