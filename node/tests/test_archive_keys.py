"""After a rotation, what the former key has signed stays verifiable, and that key can sign nothing new."""

import shutil
import subprocess

import pytest
from archive_site import mail

from ha_mail.archive import creation, heads, verifier


def exported(archive, name):
    (archive.folder / name).mkdir()
    packed = archive.run("export", "to-file", address="anna@a.test").details["file"]
    subprocess.run(["tar", "xf", packed], cwd=archive.folder / name, check=True)


@pytest.fixture
def rotated(archive):
    archive.add(mail("before"))
    exported(archive, "old")
    archive.push()
    archive.former = archive.settings
    archive.configure(secret="another secret", former_keys=[heads.public_key(archive.former)])
    assert archive.run("adopt-key").changed and not archive.run("adopt-key").changed
    return archive


def test_old_heads_and_exports_verify_with_the_list_of_keys(rotated):
    rotated.add(mail("after"))
    exported(rotated, "new")
    keys, folder = rotated.run("key").text, rotated.root.parent
    assert not rotated.problems("check")
    assert "former key" in verifier.verify(folder / "old/archive-export", keys, None)
    verdict = verifier.verify(folder / "new/archive-export", keys, rotated.root / "heads")
    assert "OK: 2 messages" in verdict and "former key" not in verdict
    with pytest.raises(verifier.Failure):
        verifier.verify(folder / "new/archive-export", heads.public_key(rotated.former), None)


def test_a_later_head_of_the_former_key_is_reported(rotated):
    rotated.add(mail("forged"))
    heads.seal(rotated.former)
    assert "The latest head" in rotated.problems("check")


def test_a_new_host_restores_it_from_the_second_copy(rotated):
    rotated.push()
    shutil.rmtree(rotated.root)
    rotated.root.mkdir()
    assert "restored" in creation.initialise(rotated.settings)
