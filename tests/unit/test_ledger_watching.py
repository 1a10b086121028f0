"""Which messages the ledger's polling session reports, with a scripted IMAP session."""

import asyncio
import runpy
import types

import pytest

import ledger
from ledger import plan

RUN = "0123abcd"
SITE = {"vips": ["vip"], "answer_timeout": 1, "poll_timeout": 1, "poll_interval": 0, "reconnect_longest": 0}


class Session:
    """Serves one FETCH from `messages`, which maps UIDs to numbers of the run, and then loses its connection."""

    def __init__(self, next_uid, messages):
        self.next_uid, self.messages = next_uid, messages

    async def select(self):
        return [b"OK [UIDNEXT %d]" % self.next_uid]

    async def uid(self, *_arguments):
        return [
            line
            for uid, number in self.messages.items()
            for line in (b"1 FETCH (UID %d" % uid, bytearray(f"Message-ID: {plan.message_id(RUN, number)}".encode()))
        ]

    async def noop(self):
        raise ConnectionResetError

    async def close(self, polite):
        assert not polite


@pytest.mark.parametrize("earlier", [{}, {7: 99}], ids=["new mailbox", "old mailbox"])
def test_a_message_that_arrives_between_two_sessions_is_seen(monkeypatch, earlier):
    sessions = [Session(max(earlier, default=0) + 1, earlier), Session(10_002, earlier | {10_001: 16})]

    async def open_session(*_arguments):
        if not sessions:
            raise EOFError
        return sessions.pop(0)

    # Only hosts that probe have the protocol libraries of the real module.
    imap = types.SimpleNamespace(open=open_session)
    clients = types.SimpleNamespace(Imap=imap, ImapRefused=OSError, choose=lambda *_: "vip", kind_of=str)
    monkeypatch.setattr(ledger, "clients", clients, raising=False)
    watcher_class = runpy.run_module("ledger.watching")["Watcher"]
    book = types.SimpleNamespace(note=lambda **_record: None)
    watcher = watcher_class(SITE | {"two_sites": False}, RUN, "anna@alpha.test", 0, None, book, lambda: 0, False)
    with pytest.raises(EOFError):
        asyncio.run(watcher.poll())
    assert watcher.seen == {16}
