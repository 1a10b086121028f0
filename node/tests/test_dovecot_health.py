"""What balancers and keepalived hear of Dovecot's health: dovecot-health of role dovecot, against a Dovecot that answers, fails and hangs."""

import asyncio
import pathlib
import socket

import pytest

MEMORY = 0.5  # seconds for which a success counts


@pytest.fixture(name="program")
def fixture_program(load, monkeypatch, tmp_path):
    module = load("node/ha_mail/dovecot/health.py")
    monkeypatch.setattr(module, "START", str(tmp_path / "health-start"))
    monkeypatch.setattr(module, "DEADLINE", 0.5)
    monkeypatch.setattr(module, "CHECK", str(tmp_path / "health-check"))
    monkeypatch.setattr(module, "AUTH", str(tmp_path / "auth-health"))
    monkeypatch.setattr(module, "RESTART_WORKERS", str(tmp_path / "restart-auth-workers"))
    monkeypatch.setattr(module, "PRESSURE", str(tmp_path / "no-pressure"))
    return module


class Dovecot:
    """Starts a process for whoever connects, looks accounts up, and counts both."""

    def __init__(self):
        self.word, self.words, self.closes, self.takes, self.started = b"PONG", [], 0, 0.0, 0
        self.answers, self.hangs, self.lookups, self.left_early = [b"NOTFOUND\t1\n"], 0.0, 0, 0

    async def start(self, _reader, writer):
        self.started += 1
        await asyncio.sleep(self.takes)
        writer.write(self.words.pop(0) if self.words else self.word)
        writer.close()

    async def script(self, reader, writer):
        assert await reader.readuntil(b"\n\n") == b"VERSION\tscript\t4\t0\nnoreply\n\n"
        await self.start(reader, writer)

    async def auth(self, reader, writer):
        self.lookups += 1
        answers = list(self.answers)
        writer.write(b"VERSION\t1\t0\nSPID\t7\n")
        while line := await reader.readline():
            if line.startswith(b"USER\t"):
                assert line == b"USER\t1\tnobody@health.invalid\tprotocol=health\n"
                await asyncio.sleep(self.hangs)
                self.left_early += reader.at_eof()
                self.closes -= 1
                if not answers or self.closes >= 0:
                    break
                writer.write(answers.pop(0))
        writer.close()


def run(program, scene):
    """Play a scene: a coroutine that gets Dovecot and a function to ask with."""

    async def play():
        dovecot = Dovecot()
        health = program.Health(MEMORY)
        server = await asyncio.start_server(health.serve, "127.0.0.1")
        port = server.sockets[0].getsockname()[1]

        async def ask(question=b"PING\n"):
            reader, writer = await asyncio.open_connection("127.0.0.1", port)
            writer.write(question)
            answer = await reader.read()
            writer.close()
            return answer

        async with (
            server,
            await asyncio.start_unix_server(dovecot.start, program.CHECK),
            await asyncio.start_unix_server(dovecot.auth, program.AUTH),
        ):
            await scene(dovecot, ask)

    asyncio.run(play())


def test_many_questions_and_one_check(program):
    async def scene(dovecot, ask):
        dovecot.takes = 0.1
        assert set(await asyncio.gather(*(ask() for _ in range(20)))) == {b"PONG\n"}
        assert await ask() == b"PONG\n" and (dovecot.started, dovecot.lookups) == (1, 1)
        await asyncio.sleep(MEMORY)
        assert await ask() == b"PONG\n" and (dovecot.started, dovecot.lookups) == (2, 2)

    run(program, scene)


def test_a_failure_is_not_remembered(program, capfd):
    async def scene(dovecot, ask):
        dovecot.answers = [b"FAIL\t1\n"] * 5
        assert await ask() == b"directory lookups fail\n"
        assert await ask() == b"directory lookups fail\n" and dovecot.lookups == 2
        dovecot.answers = [b"FAIL\t1\n", b"NOTFOUND\t1\n"]  # a worker whose database has gone
        assert await ask() == b"PONG\n"

    run(program, scene)
    assert capfd.readouterr().err.splitlines() == [
        "<4>Dovecot is of no use here: directory lookups fail",
        "<5>Dovecot is of use again",
    ]


@pytest.mark.parametrize(
    ("change", "restarts"),
    [({"answers": [b"FAIL\t1\n"] * 5}, 1), ({"answers": [b"FAIL\t1\n", b"NOTFOUND\t1\n"]}, 0), ({"hangs": 0.6}, 0)],
    ids=["no database", "one lost connection", "overload"],
)
def test_the_workers_restart_only_if_lookups_keep_failing_and_not_for_each(program, change, restarts):
    async def scene(dovecot, ask):
        vars(dovecot).update(change)
        service = Dovecot()
        async with await asyncio.start_unix_server(service.script, program.RESTART_WORKERS):
            for _question in range(3):
                await ask()
            await asyncio.sleep(0.1)
        assert service.started == restarts

    run(program, scene)


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        ({"word": b""}, "a process that was started ended without a word"),
        ({"takes": 5}, "no process started within 0.5 s"),
        ({"hangs": 1}, "no answer from the auth service within 0.5 s"),
        ({"answers": []}, "the auth service closed the connection"),
        ({"answers": [b"USER\t1\tuid=5000\n"]}, "the directory knows nobody@health.invalid"),
    ],
)
def test_half_of_it_is_not_enough(program, capfd, change, reason):
    async def scene(dovecot, ask):
        vars(dovecot).update(change)
        assert await ask() == f"{reason}\n".encode()

    run(program, scene)
    assert f"<4>Dovecot is of no use here: {reason}\n" in capfd.readouterr().err


@pytest.mark.parametrize("lost", [1, 2])
def test_a_reload_ends_a_question_and_is_no_failure(program, capfd, lost):
    async def scene(dovecot, ask):
        dovecot.words, dovecot.closes = [b""] * lost + [b"PONG"], lost
        assert await ask() == b"PONG\n" and (dovecot.started, dovecot.lookups) == (lost + 1, lost + 1)

    run(program, scene)
    assert capfd.readouterr().err == ""


def test_while_dovecot_reads_its_configuration_nobody_listens_for_a_moment(program, capfd):
    async def scene(_dovecot, ask):
        paths = [pathlib.Path(path) for path in (program.CHECK, program.AUTH)]
        for path in paths:
            path.rename(f"{path}.away")
        answer = asyncio.ensure_future(ask())
        await asyncio.sleep(0.1)
        for path in paths:
            pathlib.Path(f"{path}.away").rename(path)
        assert await answer == b"PONG\n"

    run(program, scene)
    assert capfd.readouterr().err == ""


def test_a_new_socket_belongs_to_root_for_a_moment(program):
    errors = [PermissionError(), PermissionError()]

    async def ask():
        if errors:
            raise errors.pop()
        return "PONG"

    assert asyncio.run(program.across_reload(ask)) == "PONG"


def test_no_dovecot(program):
    async def scene(_dovecot, ask):
        pathlib.Path(program.CHECK).unlink()
        pathlib.Path(program.AUTH).unlink()
        assert await ask() == (
            b"no process can be started (No such file or directory), the auth service does not answer (No such file or directory)\n"
        )

    run(program, scene)


def test_a_late_answer_is_waited_for_and_counts_for_nothing(program):
    async def scene(dovecot, ask):
        dovecot.hangs = 1.2
        assert await ask() == b"no answer from the auth service within 0.5 s\n"
        assert await ask() == b"no answer from the auth service within 0.5 s\n" and dovecot.lookups == 1
        dovecot.hangs = 0
        # Waits for that one first, whose answer is older than the question.
        assert await ask() == b"PONG\n" and dovecot.lookups == 2
        assert dovecot.left_early == 0

    run(program, scene)


def test_whoever_leaves_takes_no_check_with_him(program):
    async def scene(dovecot, ask):
        dovecot.takes = 0.2
        impatient = asyncio.ensure_future(ask())
        await asyncio.sleep(0.05)
        patient = asyncio.ensure_future(ask())
        await asyncio.sleep(0.05)
        impatient.cancel()
        assert await patient == b"PONG\n" and dovecot.started == 1

    run(program, scene)


def test_only_that_question_has_an_answer(program):
    async def scene(dovecot, ask):
        # The last one says nothing, and stays.
        for question in (b"PONG\n", b"\n", b"PING" * 30000 + b"\n", b""):
            assert await asyncio.wait_for(ask(question), 5) == b""
        assert dovecot.started == 0

    run(program, scene)


@pytest.fixture(name="busy")
def fixture_busy(program, monkeypatch):
    """A machine on which somebody waits for a processor in this share of the time."""

    def be(share):
        monkeypatch.setattr(program, "moment", lambda: (program.time.monotonic(), share * program.time.monotonic()))

    return be


LATE = [{"takes": 1.2}, {"hangs": 1.2}]


@pytest.mark.parametrize("late", LATE, ids=str)
def test_a_late_answer_of_an_overloaded_machine_counts(program, busy, monkeypatch, capfd, late):
    monkeypatch.setattr(program, "DEADLINE", 1)
    monkeypatch.setattr(program, "OVERLOADED", 2)

    async def scene(dovecot, ask):
        busy(0.95)
        assert await ask() == b"PONG\n"
        vars(dovecot).update(late)
        await asyncio.sleep(MEMORY)
        began = program.time.monotonic()
        # Both who has asked first, and who comes when the check gives up.
        assert set(await asyncio.gather(ask(), later(0.6, ask), later(0.9, ask))) == {b"PONG\n"}
        assert program.time.monotonic() - began < 0.9 + 2 * MEMORY
        # Not for ever: it may be frozen besides.
        await asyncio.sleep(2)
        assert b"within 1 s" in await ask()

    run(program, scene)
    said = capfd.readouterr().err.splitlines()
    assert len(said) == 2 and "overloaded" in said[0] and "of no use" in said[1]


@pytest.mark.parametrize("late", LATE, ids=str)
def test_during_an_overload_the_answer_leaves_the_client_most_of_its_timeout(program, busy, monkeypatch, late):
    waits, wait = [], asyncio.wait

    async def recording(futures, timeout):
        waits.append(timeout)
        return await wait(futures, timeout=timeout)

    async def scene(dovecot, ask):
        busy(0.95)
        assert await ask() == b"PONG\n"
        vars(dovecot).update(late)
        await asyncio.sleep(1.1 * MEMORY)
        monkeypatch.setattr(asyncio, "wait", recording)
        assert await ask() == b"PONG\n"
        assert waits == [0.25 * MEMORY]

    run(program, scene)


@pytest.mark.parametrize("late", LATE, ids=str)
def test_an_overload_is_tolerated_for_as_long_as_late_answers_come(program, busy, monkeypatch, late):
    monkeypatch.setattr(program, "OVERLOADED", 5)

    async def scene(dovecot, ask):
        busy(0.95)
        assert await ask() == b"PONG\n"
        vars(dovecot).update(late)
        until = program.time.monotonic() + 7
        while program.time.monotonic() < until:
            assert await later(0.1, ask) == b"PONG\n"

    run(program, scene)


@pytest.mark.parametrize("frozen", ["takes", "hangs"])
def test_lookups_that_miss_every_deadline_are_tolerated_until_a_process_freezes(program, busy, monkeypatch, frozen):
    monkeypatch.setattr(program, "OVERLOADED", 3)

    async def answers_during(seconds, ask):
        until, answers = program.time.monotonic() + seconds, []
        while program.time.monotonic() < until and set(answers) <= {b"PONG\n"}:
            answers.append(await later(0.1, ask))
        return answers

    async def scene(dovecot, ask):
        busy(0.95)
        assert await ask() == b"PONG\n"
        dovecot.hangs = 1.7
        assert set(await answers_during(5, ask)) == {b"PONG\n"}
        setattr(dovecot, frozen, 8)
        assert b"within" in (await answers_during(7, ask))[-1]

    run(program, scene)


def test_a_late_lookup_does_not_end_a_failure(program, busy, monkeypatch):
    monkeypatch.setattr(program, "OVERLOADED", 2)

    async def scene(dovecot, ask):
        busy(0.95)
        dovecot.hangs = 1.2
        for _check in range(6):
            assert b"within" in await ask()
        assert dovecot.lookups > 1

    run(program, scene)


async def later(seconds, ask):
    await asyncio.sleep(seconds)
    return await ask()


@pytest.mark.parametrize("late", LATE, ids=str)
def test_a_late_answer_of_another_machine_does_not(program, busy, late):
    async def scene(dovecot, ask):
        busy(0.6)
        assert await ask() == b"PONG\n"
        vars(dovecot).update(late)
        await asyncio.sleep(MEMORY)
        assert b"within 0.5 s" in await ask()

    run(program, scene)


def test_what_is_known_to_be_wrong_counts_at_once(program, busy):
    async def scene(dovecot, ask):
        busy(1)
        assert await ask() == b"PONG\n"
        dovecot.answers = [b"FAIL\t1\n"] * 5
        await asyncio.sleep(MEMORY)
        assert await ask() == b"directory lookups fail\n"

    run(program, scene)


def test_the_kernel_counts_who_waits(program, monkeypatch, tmp_path):
    pressure = tmp_path / "cpu"
    monkeypatch.setattr(program, "PRESSURE", str(pressure))
    assert program.moment()[1] == 0
    pressure.write_text(
        "some avg10=10.84 avg60=23.58 avg300=38.07 total=6769819955\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"
    )
    assert program.moment()[1] == 6769.819955


def test_the_service_without_a_second_fork_is_used_once_dovecot_has_it(program):
    async def scene(former, ask):
        current = Dovecot()
        current.word = b""
        async with await asyncio.start_unix_server(current.script, program.START):
            assert b"without a word" in await ask()
            current.word = b"PONG"
            assert await ask() == b"PONG\n"
        assert former.started == 0 and current.started >= 3

    run(program, scene)


def test_a_socket_that_a_downgrade_has_left_is_no_failure(program):
    async def scene(_dovecot, ask):
        socket.create_server(program.START, family=socket.AF_UNIX).close()
        assert await ask() == b"PONG\n"

    run(program, scene)
