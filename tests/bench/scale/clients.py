"""The clients, on `outside`. Arguments: NAME ARGUMENT...; the first line of standard input is the site, as JSON.

Each prints its result as a line of JSON. `idle`, `poll` and `watch` print one for each further line that they read.
"""

import asyncio
import collections
import contextlib
import json
import random
import resource
import socket
import ssl
import sys
import time

SITE = json.loads(sys.stdin.readline())
CONTEXT = ssl.create_default_context(cadata=SITE["ca"])
BODY = ("x" * 76 + "\r\n") * 52
TIMEOUT_SECONDS = 60
# Assumption: a client that has lost its session tries again at a random time within this. A failure doubles it.
RECONNECT_SECONDS, MAX_RECONNECT_SECONDS = 30, 120
FIRST_LOGINS_AT_ONCE = 4
POLL_SECONDS = 1
WATCH_INTERVAL_SECONDS, WATCH_TIMEOUT_SECONDS, WATCH_AT_ONCE = 0.2, 3, 15
FAILURES = (OSError, EOFError, TimeoutError)


class Refused(OSError):
    """The server's answer was negative."""


def user(number):
    return f"u{number}@{SITE['domain']}"


def message(subject):
    return (
        f"From: bench@plain.test\r\nSubject: {subject}\r\nDate: Mon, 02 Mar 2026 10:00:00 +0000\r\n"
        f"Message-ID: <{random.getrandbits(64)}@plain.test>\r\n\r\n{BODY}"
    )


class Session:
    def __init__(self, reader, writer):
        self.reader, self.writer = reader, writer

    async def until(self, text, *prefixes):
        """Send, and return the first line that begins with a prefix."""
        self.writer.write(text.encode())
        while not (line := (await self.reader.readuntil()).decode()).startswith(prefixes):
            pass
        return line.strip()

    async def imap(self, command):
        if not (line := await self.until(f"{command}\r\n", "a ", "+")).startswith(("a OK", "+")):
            raise Refused(line)

    async def smtp(self, text):
        line = await self.until(text, *(f"{code} " for code in range(200, 600)))
        if line[0] in "45":
            raise Refused(line)


@contextlib.asynccontextmanager
async def connected(number, port):
    tls = {"ssl": CONTEXT, "server_hostname": SITE["name"]} if port != 25 else {}
    source = SITE["sources"][number // len(SITE["vips"]) % len(SITE["sources"])]
    address = SITE["vips"][number % len(SITE["vips"])]
    reader, writer = await asyncio.open_connection(address, port, local_addr=(source, 0), **tls)
    writer.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    try:
        yield Session(reader, writer)
    finally:
        writer.transport.abort()


async def open_inbox(session, number):
    await session.until("", "* OK")
    await session.imap(f"a LOGIN {user(number)} {SITE['password']}")
    await session.imap("a SELECT INBOX")


async def send(number, recipient, subject):
    """:returns: accepted, the first digit of a refusal, no connection, or unknown if the final answer is missing"""
    outcome = "no connection"
    try:
        async with asyncio.timeout(TIMEOUT_SECONDS), connected(number, 25) as session:
            for text in ("", "EHLO client.plain.test\r\n", "MAIL FROM:<bench@plain.test>\r\n"):
                await session.smtp(text)
            await session.smtp(f"RCPT TO:<{recipient}>\r\n")
            await session.smtp("DATA\r\n")
            outcome = "unknown"
            await session.smtp(f"{message(subject)}.\r\n")
            session.writer.write(b"QUIT\r\n")
            return "accepted"
    except Refused as refusal:
        return f"{str(refusal)[0]}xx"
    except FAILURES:
        return outcome


async def answer_questions(result):
    while await asyncio.to_thread(sys.stdin.readline):
        print(json.dumps(result()), flush=True)


async def one(recipient, subject):
    return await send(0, recipient, subject)


async def steady(token, first, users, count):
    """Five senders, each as fast as the service accepts."""
    first, users, outcomes = int(first), int(users), {}

    async def sender(start):
        for number in range(start, int(count), 5):
            outcomes[f"{token}-{number}"] = await send(number, user(first + number % users), f"{token}-{number}")

    await asyncio.gather(*map(sender, range(5)))
    return outcomes


async def at_rate(client, per_second, seconds):
    """The results of clients that start at a fixed rate, whatever became of the earlier ones."""
    began, clients = time.monotonic(), []
    for number in range(round(float(per_second) * float(seconds))):
        await asyncio.sleep(began + number / float(per_second) - time.monotonic())
        clients.append(asyncio.create_task(client(number)))
    return await asyncio.gather(*clients)


async def flood(token, first, users, per_second, seconds):
    def sender(number):
        return send(number, user(int(first) + number % int(users)), f"{token}-{number}")

    return {f"{token}-{number}": outcome for number, outcome in enumerate(await at_rate(sender, per_second, seconds))}


async def append(number, count):
    """The milliseconds of each APPEND."""
    times = []
    async with connected(0, 993) as session:
        await open_inbox(session, number)
        for _turn in range(int(count)):
            began, content = time.monotonic(), message("appended")
            await session.imap(f"a APPEND INBOX {{{len(content)}+}}\r\n{content}")
            times.append(1000 * (time.monotonic() - began))
    return times


async def idle(first, count):
    """Clients that stay in IDLE. The result counts them, and the sessions that were lost."""
    counts, starting = collections.Counter(idle=0, lost=0), asyncio.Semaphore(FIRST_LOGINS_AT_ONCE)

    async def stay(number):
        turn, pause_seconds = starting, RECONNECT_SECONDS
        while True:
            with contextlib.suppress(*FAILURES):
                async with contextlib.AsyncExitStack() as stack:
                    async with turn, asyncio.timeout(TIMEOUT_SECONDS):
                        session = await stack.enter_async_context(connected(number, 993))
                        await open_inbox(session, number)
                        await session.imap("a IDLE")
                    counts["idle"] += 1
                    pause_seconds = RECONNECT_SECONDS
                    stack.callback(counts.update, idle=-1, lost=1)
                    await session.until("", "* BYE")
            turn = contextlib.nullcontext()
            await asyncio.sleep(random.uniform(0, pause_seconds))
            pause_seconds = min(2 * pause_seconds, MAX_RECONNECT_SECONDS)

    clients = [asyncio.create_task(stay(int(first) + number)) for number in range(int(count))]
    await answer_questions(lambda: counts)
    for client in clients:
        client.cancel()


async def poll(first, count):
    """Clients that send a NOOP a second, and reconnect when they are cut off. A wait includes the reconnect."""
    answered, cuts, longest = {}, collections.Counter(), [0]
    starting = asyncio.Semaphore(FIRST_LOGINS_AT_ONCE)

    async def stay(number):
        turn = starting
        while True:
            with contextlib.suppress(*FAILURES):
                async with contextlib.AsyncExitStack() as stack:
                    async with turn, asyncio.timeout(TIMEOUT_SECONDS):
                        session = await stack.enter_async_context(connected(number, 993))
                        await open_inbox(session, number)
                    turn = contextlib.nullcontext()
                    stack.callback(cuts.update, [number])
                    while True:
                        async with asyncio.timeout(TIMEOUT_SECONDS):
                            await session.imap("a NOOP")
                        longest[0], answered[number] = max(longest[0], waited(number)), time.monotonic()
                        await asyncio.sleep(POLL_SECONDS)
            await asyncio.sleep(POLL_SECONDS)

    def waited(number):
        return time.monotonic() - answered[number] - POLL_SECONDS if number in answered else 0

    def since_last_question():
        result = {"clients": len(answered), "clients_cut_off": len(cuts), "sessions_cut_off": cuts.total()}
        result["longest_wait_seconds"] = round(max([longest[0], *map(waited, answered)]), 1)
        longest[0] = 0
        cuts.clear()
        return result

    clients = [asyncio.create_task(stay(int(first) + number)) for number in range(int(count))]
    await answer_questions(since_last_question)
    for client in clients:
        client.cancel()


async def storm(first, users, per_second, seconds):
    async def log_in(number):
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS), connected(number, 993) as session:
                await open_inbox(session, int(first) + number % int(users))
                return "logged in"
        except Refused as refusal:
            return "deferred" if "[UNAVAILABLE]" in str(refusal) else str(refusal)
        except FAILURES:
            return "no answer"

    return collections.Counter(await at_rate(log_in, per_second, seconds))


async def watch(number):
    """Opens one inbox five times a second. The result has the start and the end of each success."""
    successes, visits = [], set()

    async def visit(turn):
        began = time.time()
        with contextlib.suppress(*FAILURES):
            async with asyncio.timeout(WATCH_TIMEOUT_SECONDS), connected(turn, 993) as session:
                await open_inbox(session, number)
                successes.append((began, time.time()))

    answering, turn = asyncio.create_task(answer_questions(lambda: successes)), 0
    while not answering.done():
        visits = {task for task in visits if not task.done()}
        if len(visits) < WATCH_AT_ONCE:
            visits.add(asyncio.create_task(visit(turn := turn + 1)))
        await asyncio.sleep(WATCH_INTERVAL_SECONDS)


def main(name, *arguments):
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    if (result := asyncio.run(globals()[name](*arguments))) is not None:
        print(json.dumps(result), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
