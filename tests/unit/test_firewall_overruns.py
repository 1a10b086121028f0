"""firewall-overruns, on a sequence of roles and of tables in the format of /proc/net/netlink."""

import pytest

HEADER = "sk               Eth Pid        Groups   Rmem     Wmem     Dump  Locks    Drops    Inode\n"
# A routing listener and a netfilter socket without subscriptions: their drops are no missed connection events.
OTHER_SOCKETS = "000000003080df34 0 95 00000111 0 0 0 2 7 11\n00000000f14e1ca9 12 96 00000000 0 0 0 2 7 12\n"
FLUSH = ["conntrackd -f internal"]
RESYNC = [*FLUSH, "states "]
POLLS_IN_A_PAUSE = 15


def poll(drops=0, queued_bytes=0, inode=50, role="MASTER"):
    return [(role, f"{HEADER}{OTHER_SOCKETS}000000000a7ecdef 12 97 00000007 {queued_bytes} 0 0 2 {drops} {inode}\n")]


@pytest.mark.parametrize(
    "polls, calls_after_poll",
    [
        pytest.param(poll() * 3, {}, id="no overrun"),
        pytest.param(poll(9) * 20, {2: RESYNC}, id="once for an overrun"),
        pytest.param(poll(9, role="BACKUP") * 4, {2: FLUSH}, id="a standby only flushes"),
        pytest.param(poll(3) + poll(6) + poll(9) * 2, {4: RESYNC}, id="after the last drop"),
        pytest.param(poll(9, 800) * 3 + poll(9), {4: RESYNC}, id="after the queue is read"),
        pytest.param(poll(9) * 2 + poll(10) * 18, {2: RESYNC, 4 + POLLS_IN_A_PAUSE: RESYNC}, id="a second overrun"),
        pytest.param(
            poll(9) * 2 + poll(9, inode=51) * 18, {2: RESYNC, 4 + POLLS_IN_A_PAUSE: RESYNC}, id="after a restart"
        ),
        pytest.param(
            poll() + poll(0, 800, role="BACKUP") + poll(role="BACKUP") * 2, {3: FLUSH}, id="demoted with a backlog"
        ),
        pytest.param(poll(9) * 2 + poll(9, role="FAULT") * 3, {2: RESYNC, 4: FLUSH}, id="demoted in the pause"),
        pytest.param(poll(role="BACKUP") + poll() * 3, {}, id="promoted"),
    ],
)
def test_when_the_cache_is_repaired(stand_ins, tmp_path, polls, calls_after_poll):
    for number, (role, table) in enumerate(polls):
        (tmp_path / f"state-{number:02}").write_text(f"{role}\n")
        (tmp_path / f"table-{number:02}").write_text(table)
    # Each sleep brings the next role and table, and fails when none is left.
    stand_ins.put(
        "sleep", f'cd {tmp_path}; set -- state-*; mv "$1" state 2>/dev/null && mv "table-${{1#state-}}" netlink'
    )
    stand_ins.put("conntrackd")
    stand_ins.put("states")
    program = stand_ins.program(
        "roles/firewall_pair/files/firewall-overruns",
        ("/run/ha-mail-firewall", tmp_path),
        ("/proc/net/netlink", tmp_path / "netlink"),
        ("/usr/local/lib/ha-mail/firewall-states", stand_ins.folder / "states"),
    )
    stand_ins.run(program)
    found, polls_done = {}, 0
    for call in stand_ins.asked():
        if call == "sleep 2":
            polls_done += 1
        else:
            found.setdefault(polls_done, []).append(call)
    assert polls_done > len(polls) and found == calls_after_poll
