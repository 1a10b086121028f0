"""sieve-sendmail of role dovecot: whose name a script may use, and how many addresses it may reach."""

import email
import email.policy
import json
import random
import socket
import subprocess
import sys
import threading

import pytest

from ha_mail import Problem

USER, ALIAS, BOSS = "anna@example.org", "info@example.org", "boss@example.org"
REDIRECT = b"X-Sieve: Pigeonhole\nX-Sieve-Redirected-From: anna@example.org\n"


@pytest.fixture(name="program")
def fixture_program(load, tmp_path):
    program = load("node/bin/sieve-sendmail")
    program.HISTORY, program.SENDERS_SOCKET = str(tmp_path / "history"), str(tmp_path / "s")
    return program


def checked(program, text):
    result = program.with_checked_author(text.encode(), USER, {USER, ALIAS}.__contains__)
    return email.message_from_bytes(result, policy=email.policy.default)


@pytest.mark.parametrize(
    ("header", "expected"),
    [
        (f"From: Desk\r\n\t<{ALIAS}>", f"Desk <{ALIAS}>"),
        (f'From: =?utf-8?q?"M=C3=BCller,?= J" <{ALIAS}>', f'"Müller, J" <{ALIAS}>'),
        (f"From: =?utf-8?q?M=C3=BCller=2C_J?= <{ALIAS}>", f'"Müller, J" <{ALIAS}>'),
        (f"From: Boss <{BOSS}>", USER),
        (f"From: {ALIAS}\r\nfROM :\r\n {BOSS}\r\nSender: {BOSS}", ALIAS),
        (f"Subject: x\rFrom: {BOSS}", USER),
        ("From: " + "(" * 990, USER),
    ],
)
def test_from_is_an_address_of_the_user(program, header, expected):
    message = checked(program, f"{header}\r\n\r\nFrom: the body\r\n")
    assert (message.get_all("From"), message["Sender"]) == ([expected], None)
    assert message.get_payload() == "From: the body\n"


def test_no_text_yields_another_author(program):
    generator = random.Random(1)
    pieces = ["From:", "\nFrom: ", BOSS, ALIAS, f"<{ALIAS}>", "=?utf-8?q?", "=?x?b?", "?=", *'\r\n\t \0,;:<>()"\\ü']
    for _ in range(2000):
        text = "From: " + "".join(generator.choices(pieces, k=generator.randrange(10)))
        (author,) = checked(program, text).get_all("From")
        assert [address.addr_spec for address in author.addresses] in ([USER], [ALIAS]), text


@pytest.mark.parametrize("answer", [b'{"allowed": true}\n', b'{"allowed": false}\n', b'{"error": "down"}\n', b""])
def test_only_a_yes_allows_an_address(program, answer):
    requests = []

    def serve():
        with listener.accept()[0] as connection:
            requests.append(json.loads(connection.recv(1000)))
            connection.sendall(answer)

    with socket.create_server(program.SENDERS_SOCKET, family=socket.AF_UNIX) as listener:
        threading.Thread(target=serve, daemon=True).start()
        assert program.may_send_as(USER, ALIAS) == (b"true" in answer)
    assert requests == [{"login": USER, "address": ALIAS}]


def test_the_limit_counts_new_addresses_by_account_and_kind(program):
    program.count_recipients(USER, "replies", ["a@x", "b@x"], 2)
    for _ in range(2):
        with pytest.raises(Problem, match="3 addresses"):
            program.count_recipients(USER, "replies", ["c@x"], 2)
    program.count_recipients(USER, "replies", ["A@x"], 1)
    program.count_recipients(USER, "redirects", ["c@x"], 2)
    program.count_recipients(BOSS, "replies", ["c@x"], 2)
    program.WINDOW_SECONDS = 0
    program.count_recipients(USER, "replies", ["c@x"], 2)


@pytest.mark.parametrize(("start", "sender"), [(REDIRECT, BOSS), (b"X-Sieve: P\nMessage-ID: <a@b>\n" + REDIRECT, USER)])
def test_only_a_redirect_keeps_a_colleague_as_sender(stand_ins, tmp_path, start, sender):
    stand_ins.put("sendmail", "cat")
    path = stand_ins.program(
        "node/bin/sieve-sendmail",
        ("/usr/sbin/sendmail", stand_ins.folder / "sendmail"),
        ("/run/ha-mail-senders", tmp_path / "absent"),
    )
    output = subprocess.check_output(
        [sys.executable, path, USER, "0", "-i", "-f", BOSS, "--", "-x@y"],
        input=start + f"From: {BOSS}\n\n.\r\nü \r\n".encode(),
    )
    assert stand_ins.asked() == [f"sendmail -G -i -B8BITMIME -f {sender} -- -x@y"]
    assert email.message_from_bytes(output).get_all("From") == [sender]
    assert output.endswith("\n\n.\nü \n".encode())
