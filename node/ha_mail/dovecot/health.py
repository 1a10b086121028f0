"""dovecot-health SECONDS: answers PING with PONG while Dovecot is of use on this node, else with what is wrong, over a socket from systemd.

Dovecot is of use while it starts processes (it has to start one that says PONG) and its auth service denies an account that cannot exist, which
only a working directory can. The mail store has a probe of its own, with more patience: it stalls on all nodes for seconds when one is lost,
and Dovecot still proxies to whoever has a store.

Balancers and keepalived ask several times a second. So there is one check at a time, its success counts for SECONDS after it began, and a
failure for nothing but those who waited for it. The journal has the reason too.

Slow is not dead. A machine whose processors are overloaded, by all the mail that waited for it for instance, answers late, and whoever takes its
work is overloaded next. So while processes wait for a processor nearly all the time, the last success counts for longer.
"""

import asyncio
import collections
import contextlib
import math
import socket
import sys
import time
from collections.abc import Awaitable, Callable

from ha_mail import directory_id
from ha_mail.dovecot import canary_record

START = "/run/dovecot/health-start"
# With "noreply", Dovecot's script service executes its program without a fork (src/util/script.c).
START_REQUEST = b"VERSION\tscript\t4\t0\nnoreply\n\n"
# The previous release's configuration has only this service, which takes no request.
CHECK = "/run/dovecot/health-check"
AUTH = "/run/dovecot/auth-health"
RESTART_WORKERS = "/run/dovecot/restart-auth-workers"
LOOKUPS_FAIL = "directory lookups fail"
# Seconds.
DEADLINE = 2
PATIENCE = 120  # longer than the longest lookup, which Dovecot ends after 60
RESTART_WORKERS_SECONDS = 5
OVERLOADED = 15  # for so long the last success counts on a machine that is overloaded
RELOAD = (
    0.25  # for as long nobody listens while Dovecot reads its configuration anew: 20 to 60 ms, more on a busy machine
)
RETRY_SECONDS = 0.02

PRESSURE = "/proc/pressure/cpu"
WAITING = 0.8  # share of the time in which a process waits for a processor, above which the machine is overloaded
RECENT_SECONDS = 2  # how far back the pressure counts for a quick answer


class Late(str):
    """A fault of somebody who has said nothing yet."""


def moment() -> tuple[float, float]:
    """Now, and for how many seconds processes have waited for a processor so far: none where the kernel does not count them."""
    try:
        with open(PRESSURE, encoding="ascii") as file:
            waited = int(file.readline().rpartition("total=")[2]) / 1_000_000
    except (OSError, ValueError):
        waited = 0.0
    return time.monotonic(), waited


async def across_reload(ask: Callable[[], Awaitable[str | None]]) -> str | None:
    """Repeat a request that fails or gets no answer (None), for as long as a reload can be the cause.

    A reload ends Dovecot's processes and recreates its sockets one by one, so several requests in a row can be lost.
    """
    until = math.inf
    while True:
        is_last = time.monotonic() > until
        try:
            if (answer := await ask()) is not None or is_last:
                return answer
        except OSError:
            if is_last:
                raise
        until = min(until, time.monotonic() + RELOAD)
        await asyncio.sleep(RETRY_SECONDS)


async def word() -> str | None:
    """What a process says that Dovecot starts for this; None where it ended before."""
    try:
        reader, writer = await asyncio.open_unix_connection(START)
        writer.write(START_REQUEST)
    except (ConnectionRefusedError, FileNotFoundError):
        reader, writer = await asyncio.open_unix_connection(CHECK)
    try:
        return (await reader.read(100)).decode(errors="replace").strip() or None
    except (ConnectionResetError, BrokenPipeError):
        return None
    finally:
        writer.close()


async def start(deadline: float) -> str:
    """Have Dovecot start a process; return what is wrong."""
    try:
        async with asyncio.timeout(deadline):
            answer = await across_reload(word)
    except TimeoutError:
        return Late(f"no process started within {deadline:g} s")
    except OSError as error:
        return f"no process can be started ({error.strerror or error})"
    return "" if answer == "PONG" else "a process that was started ended without a word"


async def denied() -> str | None:
    """Whether the auth service knows that there is no such account; what is wrong otherwise, or None where it ended before.

    A lookup over a connection whose database has just gone fails once, and each worker has such a connection.
    """
    question = f"USER\t1\t{directory_id.probe_address()}\tprotocol=health\n".encode()
    reader, writer = await asyncio.open_unix_connection(AUTH)
    try:
        writer.write(b"VERSION\t1\t0\n" + question)
        failures = 0
        async for line in reader:
            if line.startswith(b"NOTFOUND\t"):
                return ""
            if line.startswith(b"USER\t"):
                return "the directory knows nobody@health.invalid"
            if line.startswith(b"FAIL\t"):
                failures += 1
                if failures == 5:
                    return LOOKUPS_FAIL
                writer.write(question)
    except ConnectionResetError:
        pass
    finally:
        writer.close()
    return None


async def lookup() -> str:
    """Have an account looked up, however long it takes; return what is wrong."""
    try:
        async with asyncio.timeout(PATIENCE):
            found = await across_reload(denied)
    except TimeoutError:
        return f"no answer from the auth service within {PATIENCE} s"
    except (OSError, ValueError) as error:
        return f"the auth service does not answer ({getattr(error, 'strerror', '') or error})"
    return "the auth service closed the connection" if found is None else found


async def restart_workers() -> None:
    """Have Dovecot end its auth workers. New ones connect to the database at once.

    A worker reconnects after 1, 5, 25, 125 and 625 s, and fails every lookup until then: Debian's Dovecot 2.4.1 needs a
    connection to escape a query, and so never reaches the code that would shorten these delays.
    """
    # The previous release's configuration lacks the service.
    with contextlib.suppress(OSError):
        _reader, writer = await asyncio.open_unix_connection(RESTART_WORKERS)
        writer.write(START_REQUEST)
        writer.close()


class Directory:
    """One lookup at a time. Dovecot 2.4.1's auth process dies of a client that leaves the userdb socket before its answer came: a lookup is
    waited for however late it is, while those who asked are told in time."""

    def __init__(self) -> None:
        self.under_way: asyncio.Future[str] | None = None
        self.answered_at = -math.inf  # the last success, even if it missed its deadline
        self.workers_restarted_at = -math.inf

    async def _lookup(self) -> str:
        if not (fault := await lookup()):
            self.answered_at = time.monotonic()
        elif fault == LOOKUPS_FAIL and time.monotonic() > self.workers_restarted_at + RESTART_WORKERS_SECONDS:
            self.workers_restarted_at = time.monotonic()
            await restart_workers()
        return fault

    async def fault(self, deadline: float) -> str:
        """What is wrong, within so many seconds; a lookup of before does not count, it is waited for."""
        try:
            async with asyncio.timeout(deadline):
                if self.under_way and not self.under_way.done():
                    await asyncio.shield(self.under_way)
                self.under_way = asyncio.ensure_future(self._lookup())
                return await asyncio.shield(self.under_way)
        except TimeoutError:
            return Late(f"no answer from the auth service within {deadline:g} s")


class Health:
    """What was found last, and the check that is under way."""

    def __init__(self, memory: float) -> None:
        self.memory = memory
        self.directory = Directory()
        self.good_until = -math.inf
        self.process_started_at = -math.inf
        self.told = -math.inf  # when the journal was told last that the processors are overloaded
        self.tolerated_at = -math.inf
        self.known: str | None = None  # the last verdict
        self.under_way: asyncio.Future[str] | None = None
        self.recent = collections.deque[tuple[float, float]]()

    async def fault(self) -> str:
        """What is wrong with Dovecot."""
        if time.monotonic() < self.good_until:
            return ""
        if self.under_way is None:
            self.under_way = asyncio.ensure_future(self.find_out())
        # Whoever leaves meanwhile takes no check with him.
        check = asyncio.shield(self.under_way)
        asked = moment()
        self.recent.append(asked)
        while asked[0] - self.recent[0][0] > RECENT_SECONDS:
            self.recent.popleft()
        # During an overload the client needs most of its timeout to start and to read the answer.
        earlier = self.recent[0]
        await asyncio.wait([check], timeout=0.25 * self.memory)
        may_answer_early = not (check.done() or self.known) and asked[0] - earlier[0] >= self.memory
        if may_answer_early and self.overloaded(*earlier):
            return ""
        # Clients wait at least twice as long as a success counts (timers of mail_objectives).
        await asyncio.wait([check], timeout=asked[0] + 1.5 * self.memory - time.monotonic())
        return "" if not check.done() and self.overloaded(*asked) else await check

    def overloaded(self, since: float, waited_then: float) -> bool:
        """Whether the processors were overloaded since that moment, so that the last success counts still."""
        now, waited = moment()
        # In a login storm every lookup waits behind password hashes, and may miss its deadline.
        # After a failure that does not count, or the node would take its seats back with each late answer.
        late_success = -math.inf if self.known else min(self.process_started_at, self.directory.answered_at)
        last_success = max(self.good_until, late_success)
        if now > last_success + OVERLOADED or waited - waited_then < WAITING * (now - since):
            return False
        self.tolerated_at = now
        if now > self.told + 60:
            self.told = now
            print(
                f"<5>Dovecot answers late, because the processors of this machine are overloaded. It counts as healthy for up to {OVERLOADED} s more",
                file=sys.stderr,
                flush=True,
            )
        return True

    async def _start(self, deadline: float) -> str:
        if not (fault := await start(deadline)):
            self.process_started_at = time.monotonic()
        return fault

    async def find_out(self) -> str:
        """Check, remember a success, and say what has changed."""
        started, waited = moment()
        # An overload may last, so a late success has to renew the tolerance before that ends.
        is_overloaded = started - self.tolerated_at < RECENT_SECONDS
        deadline = max(DEADLINE, OVERLOADED / 2) if is_overloaded else DEADLINE
        try:
            faults = [*await asyncio.gather(self._start(deadline), self.directory.fault(deadline))]
        finally:
            self.under_way = None
        # After a failed canary Dovecot does not start, which would hide the cause.
        faults = [reason] if (reason := canary_record.fault()) else faults
        fault = ", ".join(filter(None, faults))
        if not fault:
            self.good_until = started + self.memory
        elif all(isinstance(found, Late) for found in faults if found) and self.overloaded(started, waited):
            return ""
        if fault != self.known and (fault or self.known):
            print(
                f"<4>Dovecot is of no use here: {fault}" if fault else "<5>Dovecot is of use again",
                file=sys.stderr,
                flush=True,
            )
        self.known = fault
        return fault

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Answer one client."""
        try:
            async with asyncio.timeout(DEADLINE):
                question = await reader.readline()
            if question.strip() == b"PING":
                writer.write((await self.fault() or "PONG").encode() + b"\n")
                await writer.drain()
        except (ConnectionError, TimeoutError, ValueError):
            pass  # it has left, says nothing, or more than a line
        finally:
            writer.close()


async def main(memory: float) -> None:
    """Serve on the socket that systemd has opened."""
    async with await asyncio.start_server(Health(memory).serve, sock=socket.socket(fileno=3)) as server:
        await server.serve_forever()
