"""What keepalived hears of the mail store: mail-store-probe --serve of role mail_store, with a file system in memory for the store."""

import errno
import fcntl
import os
import pathlib
import runpy
import select
import shlex
import signal
import socket
import subprocess
import sys
import time
import uuid

import jinja2
import pytest
from program_fixtures import source_of

ROLE = pathlib.Path(__file__).resolve().parents[2] / "roles/mail_store"
STORE = pathlib.Path("/dev/shm")
DEADLINE = 2  # seconds


class Service:
    """The program with its socket, as systemd starts it."""

    def __init__(self, folder):
        # A place of its own, as of a node of its own.
        place = f"probe-{uuid.uuid4().hex}"
        self.file = STORE / f"{place}-{os.uname().nodename}"
        self.hangs, self.disk = folder / "hangs", folder / "mail-store-disk-hung"
        values = {
            "ansible_managed": "Grüße",
            "mail_store_path": str(STORE),
            "__mail_store_types": ["tmpfs"],
            "mail_store_probe_deadline": DEADLINE,
            "mail_store_uid": os.getuid(),
            "mail_store_gid": os.getgid(),
            "mail_store_engine": "mounted",
        }
        environment = jinja2.Environment(trim_blocks=True)
        environment.filters["quote"] = shlex.quote
        (folder / "mail-store.conf").write_text(
            environment.from_string((ROLE / "templates/mail-store.conf.j2").read_text(encoding="utf-8")).render(values),
            encoding="utf-8",
        )
        text = source_of("node/bin/mail-store-probe")
        for old, new in (
            ("/.probe-", f"/{place}-"),
            (
                "posix.fsync(handle)",
                f"[time.sleep(0.05) for _ in iter(lambda: posix.access('{self.hangs}', 0), False)]",
            ),
            ("/etc/ha-mail/", f"{folder}/"),
            ("/run/", f"{folder}/"),
        ):
            assert old in text
            text = text.replace(old, new)
        (folder / "probe").write_text(text, encoding="utf-8")
        self.door = socket.create_server(("127.0.0.1", 0))
        self.process = subprocess.Popen(  # pylint: disable=consider-using-with
            [
                "bash",
                "-c",
                f'exec 3<&{self.door.fileno()}; exec "$@"',
                "-",
                sys.executable,
                folder / "probe",
                "--serve",
            ],
            pass_fds=[self.door.fileno()],
        )

    def caller(self, question=b"PING\n"):
        """A connection over which something was asked."""
        made = socket.create_connection(self.door.getsockname(), 10)
        made.sendall(question)
        return made

    def ask(self, question=b"PING\n"):
        """What is answered."""
        with self.caller(question) as made:
            return made.makefile().read()

    def children(self):
        """Their process ids."""
        listed = pathlib.Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children")
        return [int(pid) for pid in listed.read_text(encoding="utf-8").split()]

    def files(self):
        """How many it has open."""
        return len(os.listdir(f"/proc/{self.process.pid}/fd"))


@pytest.fixture(name="service")
def fixture_service(tmp_path):
    made = Service(tmp_path)
    yield made
    made.process.kill()
    made.process.wait()
    made.door.close()
    made.file.unlink(missing_ok=True)


def test_a_store_that_takes_a_write(service):
    assert service.ask() == "PONG\n"
    assert not service.file.exists()
    before = service.files()
    for _time in range(20):
        assert service.ask() == "PONG\n"
    assert service.files() == before


def test_one_that_does_not_and_does_again(service):
    service.file.mkdir()
    assert "Is a directory" in service.ask()
    service.file.rmdir()
    assert service.ask() == "PONG\n"


def test_one_that_hangs(service):
    """No answer from the store within the deadline, and an answer of ours in time all the same."""
    service.hangs.touch()
    started = time.monotonic()
    callers = [service.caller() for _number in range(3)]
    for caller in callers:
        with caller:
            assert caller.makefile().read() == f"no answer from {STORE} within {DEADLINE} s\n"
    assert DEADLINE <= time.monotonic() - started < 3 * DEADLINE
    service.hangs.unlink()
    assert service.ask() == "PONG\n"
    assert len(service.children()) == 1, "zombies"


def test_one_child_does_all_writes_and_its_death_is_no_failure(service):
    assert service.ask() == "PONG\n"
    [child] = service.children()
    assert service.ask() == "PONG\n" and service.children() == [child]
    handle = os.pidfd_open(child)
    os.kill(child, signal.SIGKILL)
    assert select.select([handle], [], [], 10)[0]
    os.close(handle)
    assert service.ask() == "PONG\n" and child not in service.children()


def test_a_plain_call_works_beside_the_service(service, tmp_path):
    assert service.ask() == "PONG\n"
    assert subprocess.run([sys.executable, "-S", tmp_path / "probe"], timeout=30, check=False).returncode == 0
    assert service.ask() == "PONG\n"


def test_the_service_locks_the_program_that_an_upgrade_has_installed(service, tmp_path):
    """Plain calls lock that one, and use the same file in the store."""
    assert service.ask() == "PONG\n"
    (tmp_path / "new").write_bytes((tmp_path / "probe").read_bytes())
    (tmp_path / "new").replace(tmp_path / "probe")
    with open(tmp_path / "probe", "rb") as program:
        fcntl.flock(program, fcntl.LOCK_EX)
        assert service.ask().startswith("an earlier probe still hangs")
    assert service.ask() == "PONG\n"


@pytest.mark.usefixtures("service")
def test_a_write_that_needs_the_reserve_leaves_no_file_open(tmp_path, monkeypatch):
    """The child stays, so an open file would keep the disk from being unmounted."""

    def full_once(*_arguments):
        monkeypatch.undo()
        raise OSError(errno.ENOSPC, "full")

    write = runpy.run_path(str(tmp_path / "probe"))["write"]
    (tmp_path / ".reserve/1").mkdir(parents=True)
    before = os.listdir("/proc/self/fd")
    monkeypatch.setattr("posix.write", full_once)
    assert write(str(tmp_path), str(tmp_path)) is None
    assert not (tmp_path / ".reserve/1").exists() and os.listdir("/proc/self/fd") == before


def test_a_node_whose_disk_hangs_gives_its_seats_up(service):
    said = "the disk below /var/lib/ha-mail/brick hangs, since 12:00:00"
    service.disk.write_text(f"{said}\n", encoding="utf-8")
    assert service.ask() == f"{said}\n"
    service.disk.unlink()
    assert service.ask() == "PONG\n"


def test_it_says_so_when_the_probe_had_to_wait_for_that_disk(service):
    service.hangs.touch()
    with service.caller() as caller:
        time.sleep(0.5)
        service.disk.write_text("the disk hangs\n", encoding="utf-8")
        service.hangs.unlink()
        assert caller.makefile().read() == "the disk hangs\n"


def test_whoever_says_nothing_or_leaves_keeps_nobody_waiting(service):
    with service.caller(b""), service.caller():
        assert service.ask() == "PONG\n"
    assert service.ask() == "PONG\n"


def test_a_plain_call_and_one_that_only_looks_at_the_mount(service, tmp_path):
    def call(*words):
        done = subprocess.run(
            [sys.executable, "-S", tmp_path / "probe", *words], capture_output=True, text=True, timeout=30, check=False
        )
        return done.returncode, done.stdout

    code, said = call()
    assert code == 0 and said.startswith("ok, ") and not service.file.exists()
    assert call("--mounted")[0] == 0
    configuration = tmp_path / "mail-store.conf"
    configuration.write_text(
        configuration.read_text(encoding="utf-8").replace("types=tmpfs", "types='nfs nfs4'"), encoding="utf-8"
    )
    assert call("--mounted", "--wait", "0.3") == (
        1,
        f"{STORE} is mounted with type tmpfs, expected one of: nfs, nfs4\n",
    )
    configuration.write_text(
        configuration.read_text(encoding="utf-8").replace(f"path={STORE}", f"path='{tmp_path}/a b'"), encoding="utf-8"
    )
    assert call() == (1, f"{tmp_path}/a b is not a mount point: the mail store is not mounted\n")
