"""When a copy of the mail is taken away because its disk hangs, and when it stays: mail-store-disk beside a process that stands for GlusterFS's.

A pipe that nobody reads stands for the disk that hangs: whoever opens it to write waits.
"""

import os
import socket
import subprocess
import sys
import threading
import time

import pytest

PROGRAM = "node/ha_mail/store/disk.py"
# The two others. Tests that run at the same time must not take each other's connections for those of their own node.
OTHERS = [f"127.0.{int(os.environ.get('PYTEST_XDIST_WORKER', 'gw0')[2:]) + 1}.{number}" for number in (2, 3)]
# A late import could block on the hung disk, so it ends the daemon and fails the test.
START = """
import os, sys
exec(open(sys.argv[1], encoding="utf-8").read())
def refuse_import(event, arguments):
    if event == "import":
        print("late import:", arguments[0], file=sys.stderr, flush=True)
        os._exit(1)
sys.addaudithook(refuse_import)
main()
"""
BRICK = """
import socket, sys, threading, time
door = socket.create_server(("127.0.0.1", int(sys.argv[-1])))
print("ready", flush=True)
while True:
    try:
        peer = door.accept()[0]
    except OSError:
        time.sleep(60)  # as one that waits for its disk: it does not end by itself
    threading.Thread(target=lambda peer=peer: [peer.sendall(b"pong") for _ in iter(lambda: peer.recv(4), b"")], daemon=True).start()
"""


class Node:
    """A node with its copy of the mail, connections to two others, and a disk that finishes writes."""

    def __init__(self, folder, stand_ins):
        self.stand_ins = stand_ins
        self.brick, self.hung = folder / "brick", folder / "mail-store-disk-hung"
        self.place = self.brick / ".glusterfs/ha-mail-disk"
        self.place.parent.mkdir(parents=True)
        device = os.stat(folder).st_dev
        self.stat = folder / f"block/{os.major(device)}:{os.minor(device)}/stat"
        self.stat.parent.mkdir(parents=True)
        self.busy, self.over, self.said = True, False, None
        threading.Thread(target=self.disk, daemon=True).start()
        stand_ins.put("gluster")
        stand_ins.put("unfinished")
        self.others = [socket.create_server((address, 0)) for address in OTHERS]
        self.client = [socket.create_connection(other.getsockname()) for other in self.others]
        ports = sorted(other.getsockname()[1] for other in self.others)
        (folder / "mail-store.conf").write_text(
            f"# Times in seconds.\nvolume='mail'\nbrick='{self.brick}'\naddress=127.0.0.1\ncopies='127.0.0.1 {' '.join(OTHERS)}'\n"
            f"brick_ports={ports[0]}-{ports[1]}\nhung_after=2\nremedy_after=6\n",
            encoding="utf-8",
        )
        self.serve()
        program = stand_ins.program(
            PROGRAM,
            ("/etc/ha-mail/", f"{folder}/"),
            ("/run/", f"{folder}/"),
            ("/sys/dev/block/", f"{folder}/block/"),
            ("/usr/local/lib/ha-mail/mail-store-", f"{stand_ins.folder}/"),
            ("STEADY, LONGEST_STEADY, HOUR = 10.0", "STEADY, LONGEST_STEADY, HOUR = 1.0"),
            ("MINUTE = 60.0", "MINUTE = 3.0"),
        )
        self.watcher = subprocess.Popen(
            [sys.executable, "-S", "-c", START, program],
            env={"PATH": stand_ins.path, "PYTHONPATH": os.environ["PYTHONPATH"]},
            stdout=subprocess.PIPE,
            text=True,
        )
        self.wait(self.place.exists)
        time.sleep(1.2)  # until the disk was seen to count

    def serve(self):
        """Start the process that serves the copy, at a port of its own."""
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.process = subprocess.Popen(
            [sys.executable, "-c", BRICK, "--brick-name", self.brick, "-l", "log", "--brick-port", str(self.port)],
            stdout=subprocess.PIPE,
            text=True,
        )
        assert self.process.stdout.readline() == "ready\n"

    def disk(self):
        """What the kernel says of a disk that always has something to do."""
        number = 0
        while not self.over:
            number += self.busy
            (self.stat.parent / "new").write_text(f"1 0 8 0 {number} 0 8 0 0 0 0 0 0 0 0 0 0\n", encoding="ascii")
            os.replace(self.stat.parent / "new", self.stat)
            time.sleep(0.02)

    def wait(self, until, seconds=20):
        """Until something is so; returns the seconds that it took."""
        begun = time.monotonic()
        while not until():
            assert time.monotonic() - begun < seconds
            time.sleep(0.01)
        return time.monotonic() - begun

    def hang(self, finishes=False):
        """From now on no write comes back; others may."""
        self.busy = finishes
        os.mkfifo(self.brick / "pipe")
        os.replace(self.brick / "pipe", self.place)

    def work(self):
        """The disk works again."""
        pipe = os.open(self.place, os.O_RDONLY | os.O_NONBLOCK)
        self.place.unlink()
        self.busy = True
        time.sleep(0.2)
        os.close(pipe)

    def end(self):
        """Leave nothing running; what was said is in ``said``."""
        if self.said is not None:
            return
        self.over = True
        if self.place.is_fifo():
            self.work()
        for process in (self.watcher, self.process):
            process.kill()
            process.wait()
        for one in self.client + self.others:
            one.close()
        self.process.stdout.close()
        with self.watcher.stdout as said:
            self.said = said.read().splitlines()


@pytest.fixture(name="node")
def fixture_node(tmp_path, stand_ins):
    made = Node(tmp_path, stand_ins)
    yield made
    made.end()


def test_a_disk_that_hangs_takes_its_copy_away_in_time_and_brings_it_back(node):
    with socket.create_connection(("127.0.0.1", node.port), 10) as client:
        client.sendall(b"ping")
        assert client.recv(4) == b"pong"
        node.hang()
        begun = time.monotonic()
        assert client.recv(4) == b"", "the connection is ended"
        # No longer than for a node that is silent; a machine with other work may be late.
        assert 1 < time.monotonic() - begun < 2 + 1
    assert node.hung.read_text(encoding="utf-8").startswith(f"the disk below {node.brick} hangs, since ")
    assert node.process.wait(5) == -9
    time.sleep(1.5)
    assert node.stand_ins.asked() == [], "it does not come back before the disk does"
    node.work()
    node.wait(lambda: not node.hung.exists())
    assert node.stand_ins.asked() == [f"unfinished {node.brick}", "gluster --mode=script volume start mail force"]
    node.end()
    assert node.said[-2].endswith(
        "This copy of the mail is taken away, and the other 2 go on. It comes back by itself."
    )
    assert node.said[-1].endswith("writes again, and this copy of the mail is back.")


def test_whoever_still_comes_to_the_old_port_is_sent_away_and_not_refused(node):
    def sent_away(port):
        try:
            with socket.create_connection(("127.0.0.1", port), 5) as client:
                return client.recv(4) == b""
        except ConnectionRefusedError:
            return False
        except ConnectionResetError:
            return True

    old, before = node.port, node.process
    node.hang()
    node.wait(node.hung.exists)
    before.wait(5)
    node.wait(lambda: sent_away(old), 5)
    node.work()
    node.wait(lambda: not node.hung.exists())
    assert sent_away(old), "until the copy is served elsewhere"
    before.stdout.close()
    node.serve()
    assert node.port != old
    time.sleep(1)
    assert sent_away(old), "and for a while after that"
    node.wait(lambda: not sent_away(old), 10)


def test_a_disk_that_is_slow_under_load_keeps_it_but_not_for_ever(node):
    node.hang(finishes=True)
    time.sleep(4)
    assert not node.hung.exists() and node.process.poll() is None
    node.wait(node.hung.exists, 8)


def test_the_last_good_copies_stay(node):
    node.client[0].close()
    node.hang()
    time.sleep(4)
    assert not node.hung.exists() and node.process.poll() is None
    node.end()
    assert (
        len(
            [
                line
                for line in node.said
                if f"stays all the same: found 1 others ({OTHERS[1]}), expected more than half of 3" in line
            ]
        )
        == 1
    )


def test_two_disks_that_hang_at_once_do_not_both_go(load):
    program = load(PROGRAM)
    for now in (0.0, 0.05, 17.29, 1e9 + 0.123):
        turns = [now + program.until_turn(place, 3, now) for place in range(3)]
        assert all(0 <= turn - now < 0.3 + 1e-6 for turn in turns)
        assert all(
            min((one - other) % 0.3, (other - one) % 0.3) > 0.09 for one in turns for other in turns if one != other
        )


def test_connections_are_read_as_the_kernel_writes_them(load):
    program = load(PROGRAM)
    assert program.tcp_table.prefix("127.0.0.1") == ("0100007F:" if sys.byteorder == "little" else "7F000001:")
    with socket.create_server(("::1", 0), family=socket.AF_INET6) as other:
        port = other.getsockname()[1]
        assert program.connected(["::1"], port, port) == set()
        with socket.create_connection(("::1", port)):
            assert program.connected(["::1", "2001:db8::1", "127.0.0.9"], port, port) == {"::1"}
            assert program.connected(["::1"], port + 1, port + 2) == set()
