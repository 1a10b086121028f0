"""The check of role mail_store that keeps mailboxes off the root disk, with the real findmnt and a private fstab."""

import os
import pathlib
import shlex
import subprocess

import jinja2
import pytest
import yaml

VARIABLES = pathlib.Path(__file__).resolve().parents[2] / "roles/mail_store/vars/main.yml"


@pytest.mark.parametrize(
    ("mount_point", "store", "refused"),
    [
        ("disk", "disk", True),
        ("disk", "disk/new/mail", True),
        ("disk", "link/mail", True),
        ("disk", "disk2/mail", False),
        ("disk/mail/other", "disk/mail", False),
        ("/proc", "/proc/mail", False),
    ],
)
def test_an_unmounted_disk_at_or_above_the_store_is_found(tmp_path, mount_point, store, refused):
    (tmp_path / "disk").mkdir()
    (tmp_path / "link").symlink_to("disk")
    (tmp_path / "fstab").write_text(f"none / ext4 defaults 0 1\nnone {tmp_path / mount_point} ext4 defaults 0 2\n")
    templates = jinja2.Environment()
    templates.filters["quote"] = shlex.quote
    template = templates.from_string(yaml.safe_load(VARIABLES.read_text())["__mail_store_mount_check"])
    script = template.render(__mail_store_local_paths=[str(tmp_path / "other store"), str(tmp_path / store)])
    environment = os.environ | {"LIBMOUNT_FSTAB": str(tmp_path / "fstab")}
    done = subprocess.run(["sh", "-c", script], env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout.strip()) == ((3, str(tmp_path / mount_point)) if refused else (0, ""))
