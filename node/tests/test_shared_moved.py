"""ha_mail.moved. Importing it changes the interpreter, so each test has a process of its own."""

import subprocess
import sys

import pytest


def run(code):
    done = subprocess.run(
        [sys.executable, "-c", f"import ha_mail.moved\n{code}"], capture_output=True, text=True, check=False
    )
    return (done.stdout + done.stderr).splitlines()[-1]


def test_a_former_name_is_the_same_module_so_that_patches_reach_it():
    code = """
from ha_mail_backup import headers, history
import ha_mail_site_status, ha_mail.backup.history, ha_mail.transfer.headers, ha_mail.sites.status_client
print(headers is ha_mail.transfer.headers, history is ha_mail.backup.history,
      ha_mail_site_status is ha_mail.sites.status_client, headers.__spec__.name)"""
    assert run(code) == "True True True ha_mail.transfer.headers"


@pytest.mark.parametrize("name", ["ha_mail_backup.nothing", "ha_mail_agent.nothing", "ha_mail_back"])
def test_what_never_existed_is_not_found(name):
    assert run(f"import {name}") == f"ModuleNotFoundError: No module named '{name}'"


def test_a_real_package_of_an_earlier_release_comes_first(tmp_path):
    (tmp_path / "ha_mail_backup").mkdir()
    for name in ("__init__", "headers"):
        (tmp_path / f"ha_mail_backup/{name}.py").write_text("RELEASE = 'earlier'")
    code = f"import sys\nsys.path.insert(0, '{tmp_path}')\nfrom ha_mail_backup import headers\nprint(headers.RELEASE)"
    assert run(code) == "earlier"
