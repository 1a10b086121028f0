"""Which locks of a copy of the mail mail-store-locks takes for forgotten. What GlusterFS 11.1 said is from a cluster in which two mailboxes stood still."""

import calendar
import subprocess
import time

import pytest

PROGRAM = "node/bin/mail-store-locks"
OF_A_CLIENT = (
    "inodelk.inodelk[0](ACTIVE)=type=WRITE, whence=0, start=0, len=0, pid = 71899, owner=18c30aa82c7f0000, client=0x7f7b3806a6c8, connection-id="
    "CTX_ID:a92ecb47-fd0f-444a-8f59-8ef1650d6a33-GRAPH_ID:0-PID:5490-HOST:mail1-PC_NAME:mail-client-2-RECON_NO:-2, "
    "granted at 2026-12-23 13:20:55 +0000"
)
HEALER_WAITS = (
    "inodelk.inodelk[1](BLOCKED)=type=WRITE, whence=0, start=0, len=0, pid = 18446744073709551610, owner=d82501e4ad7f0000, client=0x7f7b30009998, "
    "connection-id=CTX_ID:32468af9-3cbd-4235-9966-f27ad59dbff7-GRAPH_ID:0-PID:5380-HOST:mail1-PC_NAME:mail-client-2-RECON_NO:-2, "
    "blocked at 2026-12-23 13:20:58 +0000"
)
OF_THE_HEALER = HEALER_WAITS.replace("[1](BLOCKED)", "[0](ACTIVE)") + ", granted at 2026-12-23 13:20:58 +0000"
CLIENT_WAITS = OF_A_CLIENT.replace("[0](ACTIVE)", "[1](BLOCKED)").replace("granted at", "blocked at")
DUMP = """DUMP-START-TIME: 2026-12-23 13:28:04.005479 +0000

[xlator.features.locks.mail-locks.inode]
path=/alpha.test/anna/a = b, c
mandatory=0
inodelk-count=3
lock-dump.domain.domain=mail-replicate-0:metadata
lock-dump.domain.domain=mail-replicate-0
{}
lock-dump.domain.domain=mail-replicate-0:self-heal
{}
posixlk-count=1
posixlk.posixlk[0](ACTIVE)=type=WRITE, whence=0, start=0, len=0, pid = 71900, owner=9ec6912044795c75, granted at 2026-12-23 13:20:58 +0000

DUMP-END-TIME: 2026-12-23 13:28:04.005479 +0000"""


def at(clock):
    return calendar.timegm(time.strptime(f"2026-12-23 {clock}", "%Y-%m-%d %H:%M:%S"))


@pytest.mark.parametrize(
    "locks, clock, found",
    [
        ([OF_A_CLIENT, HEALER_WAITS], "13:21:26", True),
        ([OF_A_CLIENT, HEALER_WAITS], "13:21:10", False),  # not for long
        ([OF_A_CLIENT], "13:28:04", False),  # nobody waits
        ([OF_THE_HEALER, CLIENT_WAITS], "13:28:04", False),  # a large file is healed
        ([OF_THE_HEALER, HEALER_WAITS], "13:28:04", False),
    ],
    ids=["forgotten", "just taken", "alone", "healing", "healers"],
)
def test_a_lock_is_forgotten_when_a_client_holds_it_for_long_while_others_wait(load, locks, clock, found):
    dump = DUMP.format("\n".join(locks), OF_THE_HEALER).splitlines(keepends=True)
    assert list(load(PROGRAM).forgotten(dump, at(clock))) == ["/alpha.test/anna/a = b, c"] * found


def test_those_who_wait_are_told_to_try_again(stand_ins, tmp_path):
    """Beside a process that says what it knows when it is asked, as a copy does."""
    (tmp_path / "vols/mail").mkdir(parents=True)
    (tmp_path / "answer").write_text(DUMP.format(f"{OF_A_CLIENT}\n{HEALER_WAITS}", ""))
    copy = tmp_path / "copy"
    copy.write_text(
        f"trap 'cp {tmp_path}/answer {tmp_path}/brick.'$$'.dump.1' USR1\ntouch {tmp_path}/ready\nwhile :; do sleep 0.1; done\n"
    )
    stand_ins.put("gluster")
    program = stand_ins.program(PROGRAM, ('"/var/run/gluster"', f'"{tmp_path}"'))
    with subprocess.Popen(["sh", copy]) as process:
        try:
            while not (tmp_path / "ready").exists():
                time.sleep(0.05)
            (tmp_path / "vols/mail/192.0.2.23-brick.pid").write_text(f"{process.pid}\n")
            code, said = stand_ins.run(program, "mail")
        finally:
            process.kill()
    assert (code, said) == (0, "/alpha.test/anna/a = b, c: freed, all waited for a lock that nobody held\n")
    assert stand_ins.asked() == [
        "gluster --mode=script volume clear-locks mail /alpha.test/anna/a = b, c kind all inode"
    ]
    assert not list(tmp_path.glob("*.dump.*"))


def test_without_a_copy_nothing_is_done(stand_ins, tmp_path):
    stand_ins.put("gluster")
    program = stand_ins.program(PROGRAM, ('"/var/run/gluster"', f'"{tmp_path}"'))
    assert stand_ins.run(program, "mail") == (0, "") and stand_ins.asked() == []
