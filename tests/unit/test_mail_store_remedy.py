"""When the client of the mail store is started anew, and when a full copy is stopped: mail-store-remedy and mail-store-guard beside stand-ins."""

import os
import shutil
import signal
import subprocess
import time

import pytest

BRICK = "<node><path>{}</path>\n<x/>\n<status>1</status></node>"


@pytest.fixture(name="remedy")
def fixture_remedy(stand_ins, tmp_path):
    """A function that starts the program with a configuration; it returns what was said and asked in so many of its turns."""
    for name in ("systemctl", "gluster", "pkill", "pgrep"):
        stand_ins.put(name)
    program = stand_ins.program(
        "roles/mail_store/files/mail-store-remedy",
        ("/etc/ha-mail/", f"{tmp_path}/"),
        ("=/run/", f"={tmp_path}/"),
        ("/usr/local/lib/ha-mail/mail-store-probe", f"{stand_ins.folder}/probe"),
        ("/usr/local/lib/ha-mail/mail-store-locks", "true"),
        ("/var/log/glusterfs/bricks/", f"{tmp_path}/"),
    )
    (tmp_path / "brick.log").touch()

    def run(pause, turns, brick=""):
        (tmp_path / "mail-store.conf").write_text(
            f"path={tmp_path}\nremedy_after=1\nremedy_pause={pause}\nvolume=mail\nbrick={brick}\n"
        )
        stand_ins.asked()
        with subprocess.Popen(
            [program], env={"PATH": stand_ins.path}, stdout=subprocess.PIPE, text=True, start_new_session=True
        ) as process:
            end = time.monotonic() + 120
            while (
                not stand_ins.notes.exists()
                or stand_ins.notes.read_text(encoding="utf-8").count("is-active mail-store.service") <= turns
            ):
                assert time.monotonic() < end
                time.sleep(0.05)
            os.killpg(process.pid, signal.SIGKILL)  # with the stand-ins that it has started
            return process.stdout.read().splitlines(), stand_ins.asked()

    return run


def test_a_client_that_hangs_is_started_anew_after_a_while_and_then_left_alone(remedy, stand_ins):
    stand_ins.put("probe", "echo no answer; exit 1")
    said, asked = remedy(600, 12)
    assert said == ["No write to the mail store for 1 s (no answer): starting its client anew."]
    tries = [line for line in asked if line.startswith("probe") or "restart" in line]
    assert tries[5:7] == ["probe ", "systemctl try-restart mail-store.service"] and "restart" not in " ".join(tries[7:])


def test_what_works_or_was_stopped_on_purpose_is_left_alone(remedy, stand_ins):
    stand_ins.put("probe", "echo ok")
    assert not [line for line in remedy(1, 8)[1] if "restart" in line]
    stand_ins.put("probe", "exit 1")
    stand_ins.put("systemctl", "false")
    assert not [line for line in remedy(1, 8)[1] if "restart" in line or "probe" in line]


def test_nothing_is_done_while_the_disk_hangs(remedy, stand_ins, tmp_path):
    stand_ins.put("probe", "exit 1")
    (tmp_path / "mail-store-disk-hung").touch()
    stand_ins.put("sleep", f"[ $(grep -c ^sleep {stand_ins.notes}) -lt 40 ] || rm -f {tmp_path}/mail-store-disk-hung")
    asked = remedy(1, 1, tmp_path)[1]
    assert [line.split()[0] for line in asked[:40]] == ["sleep"] * 40


@pytest.mark.parametrize("copies, stopped", [(3, True), (2, False)])
def test_a_full_copy_is_stopped_while_the_others_are_there(remedy, stand_ins, tmp_path, copies, stopped):
    brick = tmp_path / "brick"
    brick.mkdir()
    stand_ins.put("probe")
    stand_ins.put("stat", "case $* in *%f*) echo 1;; *%b*) echo 1000;; esac")
    stand_ins.put("gluster", f"echo '{''.join(BRICK.format(brick) for _ in range(copies))}'")
    said, asked = remedy(1, 2, brick)
    assert (
        any(line.startswith("pkill") for line in asked) is stopped
        and any("is full (1 of 1000 blocks free)" in line for line in said) is stopped
    )
    assert (tmp_path / "mail-store-brick-full").exists() is stopped
    if stopped:
        stand_ins.put("stat", "case $* in *%f*) echo 100;; *%b*) echo 1000;; esac")
        said, asked = remedy(1, 2, brick)
        assert "gluster --mode=script volume start mail force" in asked and "has space again" in said[0]


def test_nothing_is_mounted_over_what_somebody_has(stand_ins, tmp_path):
    for name in ("umount", "chattr", "chown"):
        stand_ins.put(name)
    guard = stand_ins.program("roles/mail_store/files/mail-store-guard")
    place = tmp_path / "srv/mail"
    assert stand_ins.run(guard, place) == (0, "")
    assert place.stat().st_mode & 0o777 == 0 and f"chattr +i {place}" in stand_ins.asked()
    place.chmod(0o755)
    (place / "letter").touch()
    code, said = stand_ins.run(guard, place)
    assert (
        code == 1
        and "is not empty, and mounting the mail store would hide what is in it" in said
        and place.stat().st_mode & 0o777 == 0o755
    )
    shutil.rmtree(place)
