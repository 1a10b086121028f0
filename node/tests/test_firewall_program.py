"""ha-mail-firewall among stand-ins for what it calls, which note down what they are asked: commands, output and exit codes. With real ones:
tests/e2e/test_firewall_pair.py."""

import hashlib
import os
import pathlib
import subprocess
import sys
import threading
import time

import pytest

PROGRAM = pathlib.Path(__file__).resolve().parents[2] / "node/bin/ha-mail-firewall"
# Says what is in the file NAME.says, with the exit code in NAME.code, after what it was asked has been written down.
STAND_IN = """#!/bin/sh
name=$(basename "$0")
echo "$name $*" >>{place}/asked
[ "$*" != "--quiet is-active conntrackd" ] || exec [ ! -e {place}/conntrackd.down ]
cat {place}/$name.says 2>/dev/null
[ ! -e {place}/$name.code ] || exit "$(cat {place}/$name.code)"
"""
COMMANDS = ("nft", "keepalived", "sysctl", "systemctl", "systemd-run", "conntrack", "dpkg-query", "ip")
RULES = "table inet ha_mail_firewall { chain pass { } }\n"
FILES = {
    "rules.nft": RULES,
    "sysctl.conf": "net.ipv4.ip_forward = 1\n",
    "keepalived.conf": "a\n\n",
    "conntrackd.conf": "b\n",
    "watch.conf": "",
    "addresses": "wan0 198.51.100.2/24\nwan0 2001:db8::2/64\n",
    "packages": "nftables\nsocat\n",
    "programs": "",
    "links": "",
    "empty": "",
}


class Member:
    """A firewall in a folder."""

    def __init__(self, folder):
        self.folder, self.home, self.run = folder, folder / "etc", folder / "run"
        (folder / "bin").mkdir()
        for name in COMMANDS:
            (folder / "bin" / name).write_text(STAND_IN.format(place=folder), encoding="ascii")
            (folder / "bin" / name).chmod(0o755)
        text = PROGRAM.read_text(encoding="utf-8")
        for old, new in (
            ('"/etc/ha-mail-firewall"', f'"{self.home}"'),
            ('"/run/ha-mail-firewall"', f'"{self.run}"'),
            ("/usr/sbin:", f"{folder}/bin:/usr/sbin:"),
            ("/usr/local/lib/ha-mail/ha-mail-firewall-uplinks", f"{folder}/uplinks"),
            ("os.geteuid()", f"os.path.exists('{folder}/nobody')"),
            ("HANDOVER = 3, 10", "HANDOVER = 3, 1"),
        ):
            assert text.count(old) == 1, old
            text = text.replace(old, new)
        (folder / "program").write_text(text, encoding="utf-8")

    def call(self, *words):
        """Exit code, output and complaints of the program."""
        done = subprocess.run(
            [sys.executable, "-IS", self.folder / "program", *words],
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        return done.returncode, done.stdout, done.stderr

    def well(self, *words):
        """What it says when all goes well."""
        code, said, wrong = self.call(*words)
        assert (code, wrong) == (0, ""), wrong
        return said

    def refused(self, *words):
        """What it says when it does not."""
        code, said, wrong = self.call(*words)
        assert code == 1 and said == "" and wrong.startswith("ha-mail-firewall: ") and wrong.count("\n") == 1, (
            code,
            said,
            wrong,
        )
        return wrong.removeprefix("ha-mail-firewall: ").strip()

    def asked(self):
        """What was asked of others since this was called last."""
        place = self.folder / "asked"
        lines = place.read_text(encoding="utf-8").splitlines() if place.exists() else []
        place.unlink(missing_ok=True)
        return [line.replace(str(self.home), "ETC") for line in lines]

    def says(self, name, text, code=0):
        """What a stand-in says from now on."""
        (self.folder / f"{name}.says").write_text(text, encoding="utf-8")
        (self.folder / f"{name}.code").write_text(str(code), encoding="ascii")

    def parcel(self, **changes):
        """A directory with the files of a generation, and its digest as sha256sum has it."""
        files = {
            name: text
            for name, text in (FILES | {name.replace("_", "."): text for name, text in changes.items()}).items()
            if text is not None
        }
        place = self.folder / "parcel"
        subprocess.run(["rm", "-rf", place], check=True)
        place.mkdir()
        for name, text in files.items():
            (place / name).write_text(text, encoding="utf-8")
        said = subprocess.run(
            "find . -type f | LC_ALL=C sort | xargs sha256sum | sha256sum | cut -c1-16",
            shell=True,
            cwd=place,
            check=True,
            capture_output=True,
            text=True,
        ).stdout
        return str(place), said.strip()

    def bring(self, **changes):
        """Take a generation; return its name."""
        place, digest = self.parcel(**changes)
        assert self.well("take", place, digest) == ""
        return digest

    def links(self):
        """What runs and what is saved."""
        return tuple(os.readlink(self.home / name) for name in ("running", "saved"))


@pytest.fixture(name="member")
def fixture_member(tmp_path):
    return Member(tmp_path)


def test_what_has_come_whole_becomes_a_generation(member):
    place, digest = member.parcel()
    assert member.refused("take", place, "0123456789abcdef") == (
        f"the files that came are not those that were sent (found {digest}, expected 0123456789abcdef); nothing was changed."
    )
    assert sorted(path.name for path in member.home.iterdir()) == ["none", "running", "saved"]
    member.well("take", place, digest)
    member.well("take", place, digest)
    assert {path.name: path.read_text() for path in (member.home / digest).iterdir()} == FILES
    assert {path.stat().st_mode & 0o777 for path in (member.home / digest).iterdir()} == {0o600}
    assert member.links() == ("none", "none")


def test_a_change_is_armed_put_in_force_and_kept(member):
    first = member.bring()
    member.well("apply", first, "60")
    member.well("confirm", first)
    assert member.links() == (first, first)
    second = member.bring(conntrackd_conf="c\n", watch_conf=None)
    member.asked()
    member.well("apply", second, "60")
    assert member.links() == (second, first)
    place = f"ETC/{second}"
    assert member.asked() == [
        f"nft --check --file {place}/rules.nft",
        f"keepalived --config-test --use-file {place}/keepalived.conf",
        "systemctl stop ha-mail-firewall-revert.service",
        "systemctl reset-failed ha-mail-firewall-revert.service",
        "systemd-run --quiet --unit=ha-mail-firewall-revert.service /usr/local/sbin/ha-mail-firewall revert-when-due",
        f"nft --file {place}/rules.nft",
        f"sysctl --quiet --load {place}/sysctl.conf",
        "nft --stateless --terse list table inet ha_mail_firewall",
        "systemctl restart conntrackd",
        "systemctl stop ha-mail-firewall-watch",
        "systemctl stop ha-mail-firewall-uplinks",
        "systemctl --quiet is-active keepalived",
    ]
    assert 0 < int(dict(line.split(" ", 1) for line in member.well("status").splitlines())["armed"]) <= 60
    member.well("confirm", second)
    assert (
        member.links() == (second, second)
        and not (member.home / first).exists()
        and not (member.run / "until").exists()
    )
    assert member.refused("confirm", first) == f"found {second} running, expected {first}: it was taken back."


@pytest.mark.parametrize(
    "command, words",
    [
        ("nft", "nft refuses the rules"),
        ("keepalived", "keepalived refuses its configuration"),
        ("systemd-run", "the way back could not be armed"),
    ],
)
def test_what_is_refused_changes_nothing(member, command, words):
    name = member.bring()
    member.says(command, "", 1)
    assert member.refused("apply", name, "60") == f"{words}; nothing was changed."
    assert member.links() == ("none", "none") and not (member.run / "until").exists()


def test_a_generation_that_does_not_start_is_taken_back(member):
    first = member.bring()
    member.well("apply", first, "60")
    member.well("confirm", first)
    second = member.bring(sysctl_conf="net.ipv4.ip_forward = 2\n")
    (member.folder / "bin/sysctl").write_text(f'#!/bin/sh\n[ "$3" != {member.home}/{second}/sysctl.conf ]\n')
    assert member.refused("apply", second, "60") == f"the generation {second} did not load; the saved one runs again."
    assert member.links() == (first, first) and not (member.run / "until").exists()
    member.says("nft", "", 1)
    assert (
        member.refused("revert") == "the saved generation did not load whole; look at it with status and the journal."
    )


def test_the_way_back_goes_when_it_is_due_and_not_after_a_confirmation(member):
    name = member.bring()
    member.well("apply", name, "60")
    member.asked()
    started = time.monotonic()
    (member.run / "until").write_text(f"{int(time.clock_gettime(time.CLOCK_BOOTTIME)) + 2}\n")
    member.well("revert-when-due")
    assert time.monotonic() - started > 1 and member.links() == ("none", "none")
    # It does not end itself.
    assert [line for line in member.asked() if "revert" in line] == [
        "systemctl reset-failed ha-mail-firewall-revert.service"
    ]
    member.well("apply", name, "60")
    member.well("confirm", name)
    member.asked()
    member.well("revert-when-due")
    assert member.links() == (name, name) and member.asked() == []


def test_services_that_stopped_are_started_by_any_change(member):
    name = member.bring()
    member.well("apply", name, "60")
    member.well("confirm", name)
    (member.folder / "conntrackd.down").touch()
    member.asked()
    member.well("revert")
    assert [line for line in member.asked() if "start" in line] == ["systemctl restart conntrackd"]


def test_the_addresses_are_given_to_the_other_member(member):
    assert member.refused("yield") == "found this member without a state, expected MASTER; nothing was done."
    state = member.run / "state"
    state.write_text("MASTER\n")
    assert member.refused("yield") == "the other member did not take the addresses within 1 s; this one goes on."
    assert (member.run / "handover").read_text() == "0\n"

    def keepalived():
        while (member.run / "handover").read_text() != "1\n":
            time.sleep(0.01)
        state.write_text("BACKUP\n")

    other = threading.Thread(target=keepalived)
    other.start()
    member.well("yield")
    other.join()
    assert (member.run / "handover").read_text() == "0\n"


def test_what_a_dead_keepalived_left_is_taken_away(member):
    member.well("apply", member.bring(), "60")
    member.asked()
    member.says("ip", "", 2)  # one of them is gone already
    # As while a change is under way: nobody is waited for.
    with open(member.run / "lock", "w", encoding="ascii") as lock:
        subprocess.run(["flock", str(lock.fileno())], pass_fds=[lock.fileno()], check=True)
        member.well("release")
    assert member.asked() == ["ip address delete 198.51.100.2/24 dev wan0", "ip address delete 2001:db8::2/64 dev wan0"]
    assert (member.run / "state").read_text() == "FAULT\n"


def test_a_reboot_ends_a_change_that_nobody_confirmed(member):
    member.well("apply", member.bring(), "60")
    member.asked()
    member.well("boot")
    assert member.links() == ("none", "none") and not (member.run / "until").exists()
    assert member.asked() == [
        "nft --file ETC/running/rules.nft",
        "sysctl --quiet --load ETC/running/sysctl.conf",
        "nft --stateless --terse list table inet ha_mail_firewall",
    ]
    assert (
        member.home / "none/rules.nft"
    ).read_text() == "table inet ha_mail_firewall\ndelete table inet ha_mail_firewall\n"
    member.says("nft", "", 1)
    code, _said, _wrong = member.call("boot")
    assert code != 0 and not [line for line in member.asked() if "sysctl" in line]


def test_all_that_belongs_to_a_generation_is_shown(member):
    program, link = member.folder / "installed", member.folder / "link"
    program.write_bytes(b"#!/bin/sh\n")
    program.chmod(0o755)
    link.symlink_to("/somewhere/keepalived.conf")
    member.says("nft", RULES)
    member.says("dpkg-query", "installed socat\nnot-installed fping\ninstalled nftables\n", 1)
    name = member.bring(
        programs=f"{program} 0700\n{program}.gone 0755\n",
        links=f"{link} keepalived.conf\n{link}.gone a\n",
        rules_nft="# Grüße\n" + RULES,
    )
    member.well("apply", name, "60")
    said = member.well("show", "running").splitlines()
    assert said == [
        "package: nftables",
        "package: socat",
        f"link: {link} keepalived.conf",
        f"link: {link}.gone none",
        f"program: {program} 0755 {hashlib.sha256(program.read_bytes()).hexdigest()[:16]}",
        f"program: {program}.gone missing",
        "addresses: wan0 198.51.100.2/24",
        "addresses: wan0 2001:db8::2/64",
        "conntrackd.conf: b",
        "keepalived.conf: a",
        "keepalived.conf: ",
        f"links: {link} keepalived.conf",
        f"links: {link}.gone a",
        "packages: nftables",
        "packages: socat",
        f"programs: {program} 0700",
        f"programs: {program}.gone 0755",
        "rules.nft: # Grüße",
        f"rules.nft: {RULES.strip()}",
        "sysctl.conf: net.ipv4.ip_forward = 1",
    ]
    assert member.well("show", "saved") == ""
    member.says("nft", RULES.replace("pass", "drop"))
    assert member.well("show", "running").splitlines() == [*said, "rules.nft: # changed by hand since they were loaded"]


def test_status(member):
    assert member.well("status").splitlines()[:4] == ["running none", "saved none", "armed -", "state none"]
    watch = '# Times in milliseconds.\nsides="wan dmz"\nperiod=125\nwan_device=lo\ndmz_device=lo\ndmz_neighbours="192.0.2.1 192.0.2.9"\n'
    name = member.bring(watch_conf=watch, uplinks_conf="[timers]\n")
    (member.folder / "uplinks").write_text('#!/bin/sh\n[ "$1" = status ] && echo "uplink wan_a 4 alive"\n')
    (member.folder / "uplinks").chmod(0o755)
    member.well("apply", name, "60")
    member.well("confirm", name)
    for file, text in {
        "state": "MASTER",
        "peer": "BACKUP",
        "states": "heard silent",
        "silent-sides": "dmz ",
        "alive": "",
    }.items():
        (member.run / file).write_text(f"{text}\n")
    os.utime(member.run / "alive", (time.time() + 600, time.time() + 600))  # for as long as this test may take
    member.says("systemctl", "inactive\n", 3)
    member.says("conntrack", "812\n")
    member.says(
        "ip", "2: wan0    inet 198.51.100.2/24 scope global wan0\n2: wan0    inet 198.51.100.22/24 scope global wan0\n"
    )
    link = pathlib.Path("/sys/class/net/lo/operstate").read_text(encoding="ascii").strip()
    wanted = [
        f"running {name}",
        f"saved {name}",
        "armed -",
        "state MASTER",
        "sessions 812",
        "conntrackd inactive",
        "peer BACKUP",
        "states heard silent",
        "keepalived inactive",
        "address wan0 198.51.100.2/24 here",
        "address wan0 2001:db8::2/64 elsewhere",
        "uplink wan_a 4 alive",
        f"side wan {link} heard",
        f"side dmz {link} silent",
    ]
    assert member.well("status").splitlines() == wanted
    # Nobody writes it any more.
    os.utime(member.run / "alive", (time.time() - 10, time.time() - 10))
    assert {"peer unknown", "states unknown"} < set(member.well("status").splitlines())


@pytest.mark.parametrize(
    "words, said",
    [
        ([], "found '', expected take, apply, confirm, revert, yield, release, boot, show or status."),
        (["start"], "found 'start', expected take, apply, confirm, revert, yield, release, boot, show or status."),
        (["show"], "found 0 words behind show, expected 1."),
        (["show", "all"], "found 'all', expected running or saved."),
        (
            ["apply", "0123456789abcdef", "soon"],
            "found 'soon', expected the seconds after which the saved generation runs again; nothing was changed.",
        ),
    ],
)
def test_what_is_no_command_is_refused(member, words, said):
    assert member.refused(*words) == said
    assert member.asked() == []


def test_it_needs_root(member):
    (member.folder / "nobody").touch()
    assert member.refused("status") == "needs root; call it through sudo."
    assert not member.home.exists()
