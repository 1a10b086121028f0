"""login-guard PORT ADDRESS [PEER...]: tells Dovecot who guesses passwords (auth_policy), and hears from the other mailservers what was tried there.

A phone with last month's password tries the same one all day. Who guesses tries different ones. So what counts is how many different wrong
passwords came from one address for one account, and for all accounts together; that an office shares an address locks nobody out.
Whoever has logged in from there before may go on for longer.

It also defers IMAP logins while Dovecot is overloaded (admission.py).

Dovecot asks on PORT of the loopback interface. Mailservers tell each other on PORT of their ADDRESS (UDP), signed with the key on standard input.
Names of accounts and passwords come here, and leave, as digests only. All is kept in memory: after a restart it is learned anew.
"""

import asyncio
import collections
import hashlib
import hmac
import ipaddress
import json
import sys
import time

from ha_mail.dovecot.login_guard.admission import Admission

# Seconds for which a wrong password counts, and for which an address is known after a login.
WINDOW = 3600
KNOWN = 30 * 86400
# Different wrong passwords in that time: for one account from one address, times ten where somebody has logged in to it from there; and for all
# accounts from one address. An office of 300 people may mistype once each.
PER_ACCOUNT = 10
FAMILIAR = 10
PER_ADDRESS = 300
# Addresses and logins that are remembered; the oldest go first. 100 MB at most.
REMEMBERED = 100_000
# A request of Dovecot has a few hundred bytes.
LONGEST = 10_000
# Seconds by which the clocks of two mailservers may differ.
SLACK = 300
# Dovecot sends a text that begins with a response code as it is. Other protocols would report a wrong password.
BUSY = {"status": -1, "msg": "[UNAVAILABLE] Too many logins at the moment, try again later"}


def network(address: str) -> str:
    """Who shares an address: the address itself, or the /64 that every customer gets with IPv6. Nothing for none."""
    try:
        parsed = ipaddress.ip_address(address)
    except ValueError:
        return ""
    if isinstance(parsed, ipaddress.IPv6Address):
        return str(parsed.ipv4_mapped or ipaddress.ip_network((parsed, 64), strict=False))
    return str(parsed)


class Guard:
    """What was tried, and from where."""

    def __init__(self) -> None:
        # {network: {account: {password: when it was tried first}}}
        self.tried: collections.OrderedDict[str, dict[str, dict[str, float]]] = collections.OrderedDict()
        self.logins: collections.OrderedDict[tuple[str, str], float] = collections.OrderedDict()
        self.admission = Admission()

    def failed(self, source: str, account: str, password: str, now: float) -> bool:
        """Note a wrong password; whether it is a new one."""
        tried = self.tried.setdefault(source, {}).setdefault(account, {})
        self.tried.move_to_end(source)
        if len(self.tried) > REMEMBERED:
            self.tried.popitem(last=False)
        if now - tried.get(password, -WINDOW) < WINDOW or len(tried) >= PER_ACCOUNT * FAMILIAR:
            return False
        tried[password] = now
        return True

    def succeeded(self, source: str, account: str, now: float) -> bool:
        """Note a login; whether others should hear of it."""
        news = now - self.logins.get((source, account), -KNOWN) > WINDOW
        if news:
            self.logins[source, account] = now
            self.logins.move_to_end((source, account))
            if len(self.logins) > REMEMBERED:
                self.logins.popitem(last=False)
        return news

    def guesses(self, source: str, account: str, now: float) -> bool:
        """Whether whoever asks from there is held off from an account."""
        accounts = self.tried.get(source, {})
        for name in list(accounts):
            accounts[name] = {password: since for password, since in accounts[name].items() if now - since < WINDOW}
            if not accounts[name]:
                del accounts[name]
        familiar = now - self.logins.get((source, account), -KNOWN) < KNOWN
        if len(accounts.get(account, {})) >= PER_ACCOUNT * (FAMILIAR if familiar else 1):
            return True
        return not familiar and sum(map(len, accounts.values())) >= PER_ADDRESS

    def blocked(self, account: str, now: float) -> list[str]:
        """The networks that have tried an account and are refused for it."""
        sources = [source for source, accounts in self.tried.items() if account in accounts]
        return [source for source in sources if self.guesses(source, account, now)]

    def unblock(self, source: str, account: str, now: float) -> None:
        """Admit one network to one account again. It stays refused for other accounts."""
        self.tried.get(source, {}).pop(account, None)
        if self.guesses(source, account, now):
            self.succeeded(source, account, now)


class Peers(asyncio.DatagramProtocol):
    """The other mailservers."""

    def __init__(self, guard: Guard, key: bytes, addresses: list[tuple[str, int]]) -> None:
        self.guard, self.key, self.addresses = guard, key, addresses
        self.transport: asyncio.DatagramTransport | None = None

    def tell(self, *words: str) -> None:
        """Tell all of them; one that does not hear it will learn it by itself."""
        if self.transport:
            text = json.dumps([int(time.time()), *words]).encode()
            for address in self.addresses:
                self.transport.sendto(hmac.digest(self.key, text, "sha256") + text, address)

    def datagram_received(self, data: bytes, _address: object) -> None:
        """One of them tells something."""
        signature, text = data[:32], data[32:]
        if not hmac.compare_digest(signature, hmac.digest(self.key, text, "sha256")):
            return
        sent, source, account, *password = json.loads(text)
        if abs(time.time() - sent) > SLACK:
            return
        if password:
            self.guard.failed(source, account, password[0], time.monotonic())
        else:
            self.guard.succeeded(source, account, time.monotonic())


def answer(guard: Guard, peers: Peers, command: str, body: bytes) -> dict[str, object]:
    """What Dovecot hears (https://doc.dovecot.org/2.4.1/core/config/auth/policy.html): a status below 0 refuses the login.

    :param command: ``allow`` before and after a password is looked at, ``report`` when all is over; ``blocked`` and
        ``unblock`` come from the help desk
    """
    asked = json.loads(body)
    source, now = network(asked.get("remote", "")), time.monotonic()
    account = hashlib.sha256(peers.key + asked.get("login", "").strip().lower().encode()).hexdigest()[:20]
    if command in ("blocked", "unblock"):
        refused = guard.blocked(account, now) if not source else [source] * guard.guesses(source, account, now)
        for one in refused if command == "unblock" else ():
            guard.unblock(one, account, now)
        return {"blocked": refused}
    if not source:
        return {"status": 0}
    session = asked.get("session", "")
    if command == "allow":
        if guard.guesses(source, account, now):
            return {"status": -1, "msg": "Too many different passwords were tried from here"}
        is_admitted = not session or guard.admission.admit(session, asked.get("protocol") == "imap", now)
        return {"status": 0} if is_admitted else BUSY
    guard.admission.finish(session, used_worker=not asked.get("unverified"))
    if asked.get("success"):
        # A proxy leaves the password to the seat, which reports the real result.
        if not asked.get("unverified") and guard.succeeded(source, account, now):
            peers.tell(source, account)
    # A directory that does not answer says nothing about a password.
    elif (
        not asked.get("policy_reject")
        and asked.get("fail_type") != "internal"
        and guard.failed(source, account, asked.get("pwhash", ""), now)
    ):
        peers.tell(source, account, asked.get("pwhash", ""))
    return {}


async def request(reader: asyncio.StreamReader) -> tuple[str, bytes]:
    """The next request of HTTP/1.1: its command and its body."""
    head = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1")
    first, *lines = head.split("\r\n")
    headers = {name.lower(): value.strip() for name, _colon, value in (line.partition(":") for line in lines)}
    length = int(headers.get("content-length", 0))
    if length > LONGEST:
        raise ValueError(f"a request of {length} bytes")
    return first.split(" ")[1].rpartition("command=")[2], await reader.readexactly(length)


async def main(port: int, address: str, others: list[str], key: bytes) -> None:
    """Answer Dovecot, and listen to the others."""
    guard = Guard()
    peers = Peers(guard, key, [(other, port) for other in others])
    peers.transport, _protocol = await asyncio.get_running_loop().create_datagram_endpoint(
        lambda: peers, local_addr=(address, port)
    )

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while True:
                text = json.dumps(answer(guard, peers, *await request(reader))).encode()
                writer.write(
                    b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%b"
                    % (len(text), text)
                )
                await writer.drain()
        except (asyncio.IncompleteReadError, ConnectionError):
            pass  # it has left
        except (ValueError, IndexError, asyncio.LimitOverrunError) as error:
            print(f"found a request that is none of Dovecot's: {error}", file=sys.stderr)
        finally:
            writer.close()

    async with await asyncio.start_server(serve, "127.0.0.1", port) as server:
        await server.serve_forever()
