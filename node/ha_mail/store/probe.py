"""mail-store-probe [--mounted] [--wait SECONDS] | --serve: can mail be stored on this node right now?

Exit code 0 and "ok", or 1 and the reason, always within the deadline. The plain call writes, syncs, reads and removes a
small file of its own; --mounted only looks whether the store is mounted; --wait repeats until it is so. --serve answers
PING with PONG or the reason on a socket from systemd, for those who ask every second: a process that stays costs a
fraction of one that starts. What it answers was always found after it was asked.

A process that waits for a dead file system cannot be killed. So a child does the work, the parent only waits for its
word, and a lock that the child inherits keeps a second child from being started while the first still hangs.
Of the standard library a plain call imports C modules only, and so starts in half the time.
"""

import errno
import fcntl
import posix
import select
import sys
import time

from ha_mail.store import settings

CONFIGURATION = '/etc/ha-mail/mail-store.conf'
DIRECTORY_ID = '/etc/ha-mail/directory-id'
HUNG = '/run/mail-store-disk-hung'  # written by mail-store-disk

SETTINGS = settings.read(CONFIGURATION)
PATH = SETTINGS['path']
TYPES = SETTINGS['types'].split()
DEADLINE = float(SETTINGS['deadline'])
MARK = SETTINGS.get('mark')
# While mailboxes move to this node's own disk (migrate-store.yml), it has to work too.
NEXT = SETTINGS.get('next')


def mount_problem() -> str | None:
    """Read from the kernel's table, because a stat of a dead file system would hang."""
    if MARK:
        return None  # the child looks for it
    found = None
    with open('/proc/self/mountinfo', encoding='utf-8', errors='surrogateescape') as table:
        for line in table:
            left, _, right = line.partition(' - ')
            if left.split(' ')[4] == PATH:
                found = right.split(' ')[0]  # the last one covers those before it
    if found is None:
        return f'{PATH} is not a mount point: the mail store is not mounted'
    if TYPES and found not in TYPES:
        return f'{PATH} is mounted with type {found}, expected one of: {", ".join(TYPES)}'
    return None


def disk_problem() -> str | None:
    """Why this node gives its seats up although it can write, to the other copies: most of what is on a disk that hangs is not mail."""
    try:
        with open(HUNG, encoding='utf-8') as file:
            return file.read().strip()
    except FileNotFoundError:
        return None


def write_problem() -> str | None:
    """Runs in the child."""
    try:
        if posix.geteuid() == 0:
            posix.setgroups([])
            posix.setgid(int(SETTINGS['gid']))
            posix.setuid(int(SETTINGS['uid']))
        posix.umask(0o077)
        return write(PATH, MARK) or (write(NEXT, f'{NEXT}/.copy') if NEXT else None)
    except OSError as error:
        return str(error)


def identity(path: str) -> str:
    """As ha_mail.directory_id reads it, whose import would take too long. Only a clear mismatch may stop a node."""
    try:
        with open(path, 'rb') as file:
            text = file.read(64).strip()
    except OSError:
        return ''
    return text.decode() if [part.isdigit() and len(part) for part in text.split(b'-')] == [8, 6, 6] else ''


def write(path: str, mark: str | None) -> str | None:
    """Write to one store."""
    if (wanted := identity(DIRECTORY_ID)) and (found := identity(f'{path}/.directory')) not in ('', wanted):
        return (
            f'{path} has the mailboxes of directory {found}, expected {wanted}. Mount the right disk, or an empty '
            'one, and run mail.ha.site'
        )
    # In the root, so that no directory has to be made. Three new nodes once made one for all at the same moment, one of them not yet connected to
    # every copy: two directories of one name, which GlusterFS does not heal by itself, and in which nobody could write.
    name = f'{path}/.probe-{posix.uname().nodename}'
    text = b'%d %d\n' % (time.time_ns(), posix.getpid())
    try:
        if mark:
            try:
                posix.stat(mark)
            except (FileNotFoundError, PermissionError):
                return f'{mark} is not there: is the disk of the mailboxes mounted? Where it is a new one, run site.yml with --tags mail_store'
        handle = posix.open(name, posix.O_RDWR | posix.O_CREAT | posix.O_TRUNC | posix.O_NOFOLLOW, 0o600)
        try:
            posix.write(handle, text)
            posix.fsync(handle)
        finally:
            posix.close(handle)  # the child stays if releasing the reserve helps
        handle = posix.open(name, posix.O_RDONLY | posix.O_NOFOLLOW)
        same = posix.read(handle, 100) == text
        posix.close(handle)
        posix.unlink(name)
        return None if same else f'{name} gave back other bytes than were written'
    except OSError as error:
        # At once, before keepalived hears of it: mail-store-reserve would come up to a second later.
        if error.errno == errno.ENOSPC and mark and release_reserve(path):
            return write(path, mark)
        return str(error)


def release_reserve(path: str) -> bool:
    """Remove one stage of the reserve that mail-store-reserve keeps; False if there is none."""
    import shutil  # noqa: PLC0415 - not above: it would take longer than the rest of a plain call

    try:
        stage = f'{path}/.reserve/{max(posix.listdir(f"{path}/.reserve"))}'
    except (OSError, ValueError):
        return False
    shutil.rmtree(stage, ignore_errors=True)
    return not posix.access(stage, posix.F_OK)


class Writer:
    """The child that writes. It is reused for as long as it succeeds, so a healthy store costs no new process."""

    def __init__(self) -> None:
        self.child = 0
        self.lock = self.requests = self.answers = -1

    def probe(self, started: float) -> str | None:
        """The reason why the store cannot be written to, or None."""
        if self.child and select.select([self.answers], [], [], 0)[0]:
            self.discard()  # it was killed while idle, which says nothing about the store
        if self.child and posix.fstat(self.lock).st_ino != posix.stat(sys.argv[0]).st_ino:
            self.discard()  # an upgrade has replaced the program, and plain calls lock the new one
        if not self.child:
            self.lock = posix.open(sys.argv[0], posix.O_RDONLY)
        if problem := self.locked_probe(started):
            self.discard()
        else:
            fcntl.flock(self.lock, fcntl.LOCK_UN)
        return problem

    def locked_probe(self, started: float) -> str | None:
        """Take the lock, and have the child write once."""
        while True:
            try:
                fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            except BlockingIOError:
                if time.monotonic() - started >= DEADLINE:
                    return f'an earlier probe still hangs in {PATH}'
                time.sleep(0.02)
        if not self.child:
            self.start()
        try:
            posix.write(self.requests, b'?')
        except BrokenPipeError:
            return 'the probe died without a word'
        if not select.select([self.answers], [], [], max(0.0, started + DEADLINE - time.monotonic()))[0]:
            return f'no answer from {PATH} within {DEADLINE:g} s'
        word = posix.read(self.answers, 400).decode(errors='replace')
        return None if word == '+' else word[1:] or 'the probe died without a word'

    def start(self) -> None:
        """The child ends when its parent does."""
        requests, self.requests = posix.pipe()
        self.answers, answers = posix.pipe()
        self.child = posix.fork()
        if self.child == 0:
            try:
                # Callers may wait for the end of our output or of their connection; the child must not hold them open.
                nothing = posix.open('/dev/null', posix.O_RDWR)
                for descriptor in map(int, posix.listdir('/proc/self/fd')):
                    if descriptor not in (self.lock, requests, answers):
                        posix.dup2(nothing, descriptor)
                while posix.read(requests, 1):
                    problem = write_problem()
                    posix.write(answers, ('!' + problem if problem else '+').encode(errors='replace')[:400])
            finally:
                posix._exit(0)
        posix.close(requests)
        posix.close(answers)

    def discard(self) -> None:
        """A child that hangs keeps the lock until it has really ended."""
        posix.close(self.lock)
        if self.child:
            posix.kill(self.child, 9)  # SIGKILL
            posix.close(self.requests)
            posix.close(self.answers)
            self.child = 0

    def reap(self) -> None:
        """Collect the children that have ended."""
        try:
            while ended := posix.waitpid(-1, posix.WNOHANG)[0]:
                if ended == self.child:
                    self.child = 0
                    for descriptor in (self.lock, self.requests, self.answers):
                        posix.close(descriptor)
        except ChildProcessError:
            pass


def serve() -> None:
    """Answer all who have asked, by one probe at a time."""
    import socket  # noqa: PLC0415 - not above: it would take longer than the rest of a plain call

    door = socket.socket(fileno=3)
    door.setblocking(False)
    writer = Writer()
    while True:
        select.select([door], [], [])
        callers = []
        while True:
            try:
                callers.append(door.accept()[0])
            except OSError:
                break
        for caller in callers:
            try:
                caller.settimeout(0.2)
                caller.recv(100)  # what was not read would take the answer with it
            except OSError:
                pass
        # Once more after the probe, which may have waited for the disk.
        problem = mount_problem() or disk_problem() or writer.probe(time.monotonic()) or disk_problem()
        answer = (problem or 'PONG').encode(errors='replace') + b'\n'
        writer.reap()
        for caller in callers:
            try:
                caller.send(answer)
            except OSError:
                continue  # it has left
            finally:
                caller.close()


def main(arguments: list[str]) -> None:
    """Print the verdict and end with its exit code."""
    if arguments == ['--serve']:
        serve()
    writer = Writer()
    only_mounted = '--mounted' in arguments
    until = time.monotonic() + (float(arguments[arguments.index('--wait') + 1]) if '--wait' in arguments else 0)
    while True:
        started = time.monotonic()
        problem = mount_problem()
        if not problem and (MARK or not only_mounted):
            problem = disk_problem() or writer.probe(started)
        if not problem or time.monotonic() >= until:
            break
        time.sleep(0.2)
    if child := writer.child:
        # After a success it is idle. Leave no process behind in the caller's unit.
        writer.discard()
        posix.waitpid(child, 0)
    print(problem or f'ok, {time.monotonic() - started:.3f} s', flush=True)
    posix._exit(1 if problem else 0)
