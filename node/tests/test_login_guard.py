"""Who guesses passwords, and who only has an old one: the program login-guard of role dovecot."""

import asyncio
import json
import socket

import pytest

OFFICE, HOME = "192.0.2.7", "198.51.100.1"


@pytest.fixture(name="program", scope="module")
def fixture_program(load):
    return load("node/ha_mail/dovecot/login_guard/service.py")


def test_an_office_with_old_passwords_locks_nobody_out(program):
    guard = program.Guard()
    for minute in range(60):
        for phone in range(10):
            guard.failed(OFFICE, f"phone {phone}", f"last month's {phone}", minute * 60)
    assert not guard.guesses(OFFICE, "colleague", 3600)
    assert not guard.guesses(OFFICE, "phone 1", 3600)


def test_who_guesses_for_one_account_is_held_off_from_that_account(program):
    guard = program.Guard()
    for number in range(program.PER_ACCOUNT):
        assert not guard.guesses(OFFICE, "anna", number)
        guard.failed(OFFICE, "anna", f"guess {number}", number)
    assert guard.guesses(OFFICE, "anna", 100)
    assert not guard.guesses(OFFICE, "ben", 100)
    assert not guard.guesses(HOME, "anna", 100)
    assert not guard.guesses(OFFICE, "anna", 100 + program.WINDOW), "it has to end by itself"


def test_where_somebody_has_logged_in_before_he_may_mistype_for_longer(program):
    guard = program.Guard()
    assert guard.succeeded(OFFICE, "anna", 0)
    for number in range(program.PER_ACCOUNT * program.FAMILIAR):
        assert not guard.guesses(OFFICE, "anna", 10)
        guard.failed(OFFICE, "anna", f"guess {number}", 10)
    assert guard.guesses(OFFICE, "anna", 10)


def test_who_tries_all_accounts_is_held_off_from_all_but_those_at_home_there(program):
    guard = program.Guard()
    guard.succeeded(OFFICE, "anna", 0)
    for number in range(program.PER_ADDRESS):
        guard.failed(OFFICE, f"account {number}", "123456", 10)
    assert guard.guesses(OFFICE, "ben", 20)
    assert not guard.guesses(OFFICE, "anna", 20)


def test_memory_is_bounded(program, monkeypatch):
    monkeypatch.setattr(program, "REMEMBERED", 100)
    guard = program.Guard()
    for number in range(1000):
        guard.failed(f"address {number}", "anna", "guess", number)
        guard.succeeded(f"address {number}", "anna", number)
        guard.failed(OFFICE, "anna", f"guess {number}", number)
    assert (len(guard.tried), len(guard.logins), len(guard.tried[OFFICE]["anna"])) == (
        100,
        100,
        program.PER_ACCOUNT * program.FAMILIAR,
    )


@pytest.mark.parametrize(
    ("address", "who"),
    [
        ("192.0.2.7", "192.0.2.7"),
        ("::ffff:192.0.2.7", "192.0.2.7"),
        ("2001:db8:1:2:3::4", "2001:db8:1:2::/64"),
        ("", ""),
        ("unix", ""),
    ],
)
def test_who_shares_an_address(program, address, who):
    assert program.network(address) == who


def free_port():
    with socket.socket() as found:
        found.bind(("127.0.0.1", 0))
        return found.getsockname()[1]


async def ask(port, command, **words):
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    body = json.dumps(words).encode()
    writer.write(
        b"POST /?command=%b HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%b" % (command.encode(), len(body), body)
    )
    head = await reader.readuntil(b"\r\n\r\n")
    length = int(head.lower().partition(b"content-length:")[2].partition(b"\r\n")[0])
    answered = json.loads(await reader.readexactly(length))
    writer.close()
    return answered


def test_the_others_hear_of_it_and_nobody_else_is_believed(program):
    async def scene():
        port = free_port()
        heard = program.Guard()
        other = program.Peers(heard, b"key", [])
        stranger = program.Peers(program.Guard(), b"another key", [("127.0.0.2", port)])
        loop = asyncio.get_running_loop()
        listening, _protocol = await loop.create_datagram_endpoint(lambda: other, local_addr=("127.0.0.2", port))
        stranger.transport, _protocol = await loop.create_datagram_endpoint(
            lambda: stranger, local_addr=("127.0.0.3", port)
        )
        task = asyncio.create_task(program.main(port, "127.0.0.1", ["127.0.0.2"], b"key"))
        await asyncio.sleep(0.2)
        stranger.tell(OFFICE, "anna", "guess")
        for number in range(program.PER_ACCOUNT):
            assert await ask(port, "allow", login="anna@x.test", remote=OFFICE) == {"status": 0}
            await ask(
                port,
                "report",
                login="Anna@x.test ",
                remote=OFFICE,
                pwhash=f"{number}",
                success=False,
                policy_reject=False,
            )
        assert (await ask(port, "allow", login="anna@x.test", remote=OFFICE))["status"] == -1
        await ask(port, "report", login="ben@x.test", remote=OFFICE, pwhash="0", success=False, fail_type="internal")
        await asyncio.sleep(0.1)
        task.cancel()
        listening.close()
        stranger.transport.close()
        return heard.tried[OFFICE]

    ((account, passwords),) = asyncio.run(scene()).items()
    assert "anna" not in account
    assert len(passwords) == program.PER_ACCOUNT


@pytest.mark.parametrize(("unverified", "is_familiar"), [("y", False), ("", True)])
def test_only_a_verified_password_makes_an_address_familiar(program, unverified, is_familiar):
    guard = program.Guard()
    report = {"login": "anna@x.test", "remote": OFFICE, "success": True, "unverified": unverified}
    program.answer(guard, program.Peers(guard, b"key", []), "report", json.dumps(report).encode())
    assert bool(guard.logins) == is_familiar
