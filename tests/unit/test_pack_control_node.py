"""The backup of the control node: only the recipients can open it, all is in it, and it is made anew when something has changed."""

import io
import os
import subprocess
import sys
import tarfile

import pyrage
import pytest

# Without its capabilities, root is subject to the permissions of files.
UNPRIVILEGED = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.getuid() == 0 else []


@pytest.fixture(name="site")
def fixture_site(tmp_path):
    for name, text in {
        "site/hosts.yml": "all: {}",
        "site/secrets/directory_reader": "geheim",
        "site/.git/x": "",
        "site/__pycache__/x": "",
        ".cache/firewalls/fw1.txt": "policy",
    }.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    return tmp_path


def pack(site, keys, *folders, prefix=()):
    done = subprocess.run(
        [*prefix, sys.executable, "roles/backup/files/pack-control-node", site / "packed.age", keys, *folders],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    return done.returncode, (done.stdout + done.stderr).strip()


def test_it_is_packed_once_and_opened_by_its_recipients(site):
    anna, ben = pyrage.x25519.Identity.generate(), pyrage.x25519.Identity.generate()
    folders = [site / "site", site / "site/secrets", site / ".cache/firewalls", site / "missing"]
    keys = f"{anna.to_public()}\n{ben.to_public()}"
    assert pack(site, keys, *folders) == (0, "changed") and pack(site, keys, *folders) == (0, "")
    packed = (site / "packed.age").read_bytes()
    assert b"geheim" not in packed and (site / "packed.age").stat().st_mode & 0o077 == 0
    for identity in (anna, ben):
        with tarfile.open(fileobj=io.BytesIO(pyrage.decrypt(packed, [identity]))) as archive:
            assert sorted(name.rpartition("/")[2] for name in archive.getnames()) == [
                "directory_reader",
                "fw1.txt",
                "hosts.yml",
            ]
            assert (
                archive.extractfile(next(name for name in archive.getnames() if name.endswith("reader"))).read()
                == b"geheim"
            )
    with pytest.raises(pyrage.DecryptError):
        pyrage.decrypt(packed, [pyrage.x25519.Identity.generate()])
    (site / "site/secrets/directory_reader").write_text("new", encoding="utf-8")
    assert pack(site, keys, *folders) == (0, "changed")
    assert pack(site, str(anna.to_public()), *folders) == (0, "changed"), "somebody may not open it any more"


def test_what_is_no_key(site):
    code, said = pack(site, "ssh-ed25519 AAAA anna", site / "site")
    assert code == 1 and said.startswith(
        "mail_backups.recipients: found 'ssh-ed25519 AAAA anna...', expected a public key"
    )
    assert not (site / "packed.age").exists()


def unpack(site, identity, target):
    target.mkdir()
    plain = pyrage.decrypt((site / "packed.age").read_bytes(), [identity])
    subprocess.run(["tar", "x"], input=plain, cwd=target, check=True, timeout=60)
    return target / site.resolve().relative_to("/")


def test_links_work_where_it_is_unpacked(site, tmp_path_factory):
    for name in ("shared/accounts.yml", "shared/vars/a.yml", "versions/2/key.pem", "ansible.cfg", "unrelated"):
        (site / name).parent.mkdir(parents=True, exist_ok=True)
        (site / name).write_text(name, encoding="utf-8")
    for link, target in {
        "site/accounts.yml": "../shared/accounts.yml",
        "site/group_vars": site / "shared/vars",
        "site/secrets/above": "..",
        "site/dangling": "nowhere",
        "site/loop": "loop",
        "latest": "versions/2",
        "live": "latest",
    }.items():
        (site / link).symlink_to(target)
    identity = pyrage.x25519.Identity.generate()
    paths = [site / "site", site / "live/key.pem", site / "ansible.cfg", ""]
    assert pack(site, str(identity.to_public()), *paths) == (0, "changed")
    copy = unpack(site, identity, tmp_path_factory.mktemp("new") / "recovered")
    for name in ("site/accounts.yml", "site/group_vars/a.yml", "live/key.pem", "ansible.cfg"):
        assert (copy / name).read_bytes() == (site / name).read_bytes()
        assert (copy / name).resolve().is_relative_to(copy)
    assert (copy / "site/accounts.yml").is_symlink() and not (copy / "unrelated").exists()


def test_it_does_not_pack_itself(site):
    keys = str(pyrage.x25519.Identity.generate().to_public())
    assert pack(site, keys, site) == (0, "changed") and pack(site, keys, site) == (0, "")


def packed_names(site, identity):
    with tarfile.open(fileobj=io.BytesIO(pyrage.decrypt((site / "packed.age").read_bytes(), [identity]))) as archive:
        return {member.name.rpartition("/")[2] for member in archive if not member.issym()}


@pytest.mark.parametrize("target", ["home", "home/anna", "home/anna/.ssh"])
def test_a_link_does_not_give_the_home_directory_to_the_recipients(site, monkeypatch, target):
    monkeypatch.setenv("HOME", str(site / "home/anna"))
    (site / "home/anna/.ssh").mkdir(parents=True)
    (site / "home/anna/.ssh/id_ed25519").write_text("private", encoding="utf-8")
    (site / "site/link").symlink_to(site / target)
    identity = pyrage.x25519.Identity.generate()
    code, said = pack(site, str(identity.to_public()), site / "site")
    assert packed_names(site, identity) == {"hosts.yml", "directory_reader"}
    assert code == 0 and f"{site}/site/link: " in said and "home directory" in said


def test_a_large_linked_folder_is_named_and_left_out_unless_the_site_names_it(site):
    for name in ("old-mail", "vars"):
        (site / name).mkdir()
        (site / name / f"{name}.yml").touch()
        (site / "site" / name).symlink_to(site / name)
    with (site / "old-mail/mbox").open("wb") as file:
        file.truncate(21_000_000)
    identity = pyrage.x25519.Identity.generate()
    code, said = pack(site, str(identity.to_public()), site / "site")
    assert packed_names(site, identity) == {"hosts.yml", "directory_reader", "vars.yml"}
    assert code == 0 and f"{site}/site/old-mail: " in said and "20 MB" in said
    assert pack(site, str(identity.to_public()), site / "site", site / "site/old-mail") == (0, "changed")
    assert "mbox" in packed_names(site, identity)


def test_what_cannot_be_read_is_named_and_stops_nothing(site):
    (site / "shared/closed").mkdir(parents=True)
    for name in ("shared/open.yml", "shared/of-root.yml", "shared/closed/x.yml"):
        (site / name).touch()
    (site / "site/shared").symlink_to(site / "shared")
    (site / "site/behind").symlink_to(site / "shared/closed/x.yml")
    for name in ("shared/of-root.yml", "shared/closed"):
        (site / name).chmod(0)
    identity = pyrage.x25519.Identity.generate()
    try:
        code, said = pack(site, str(identity.to_public()), site / "site", prefix=UNPRIVILEGED)
    finally:
        (site / "shared/closed").chmod(0o700)
    assert code == 0, said
    assert packed_names(site, identity) == {"hosts.yml", "directory_reader", "open.yml"}
    assert all(f"{site}/{name}: " in said for name in ("shared/of-root.yml", "shared/closed", "site/behind"))


def test_a_link_upwards_does_not_pack_the_neighbours(site):
    (site / "secret-of-another-site").touch()
    (site / "site/up").symlink_to("..")
    identity = pyrage.x25519.Identity.generate()
    assert f"{site}/site/up: " in pack(site, str(identity.to_public()), site / "site")[1]
    assert packed_names(site, identity) == {"hosts.yml", "directory_reader"}


def test_an_unreadable_secret_keeps_the_last_archive(site):
    identity = pyrage.x25519.Identity.generate()
    pack(site, str(identity.to_public()), site / "site")
    (site / "site/secrets/directory_reader").chmod(0)
    code, said = pack(site, str(identity.to_public()), site / "site", prefix=UNPRIVILEGED)
    assert code == 1 and f"cannot read {site}/site/secrets/directory_reader" in said
    assert "directory_reader" in packed_names(site, identity)
