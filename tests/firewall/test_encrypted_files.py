"""Host keys that ansible-vault encrypted are read by the process that holds the session, which has no vault passwords."""

import pathlib
import sys

import pytest
from conftest import Pair
from test_change import PLATFORM, play

from tests.support import commands


@pytest.mark.parametrize("keep_session", [True, False])
def test_known_hosts_may_be_encrypted(tmp_path, keep_session):
    pair = Pair(PLATFORM, tmp_path)
    vault = tmp_path / "vault-password"
    vault.write_text("opens it\n")
    program = pathlib.Path(sys.executable).with_name("ansible-vault")
    commands.run(program, "encrypt", "--vault-password-file", vault, pair.known_hosts, timeout=300)
    try:
        tasks = [{"name": "info", "mail.ha.firewall_info": {"platform": PLATFORM, "version": "21.4"}}]
        tasks[0]["vars"] = {"ansible_netmiko_keep_session": keep_session}
        code, said, text = play(pair, tmp_path, tasks, "--vault-password-file", str(vault))
        assert code == 0 and set(said["info"]) == {"fw1", "fw2"}, text
        code, said, text = play(pair, tmp_path, tasks)
        assert (
            code != 0
            and f"'{pair.known_hosts}' is encrypted with ansible-vault, and no vault password was given" in text
        ), text
    finally:
        pair.close()
