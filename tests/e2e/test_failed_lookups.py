"""Postfix accepts mail again as soon as the directory answers. Runs on the control host of a lab that is up."""

from tests.support.lab.directory import sql
from tests.support.lab.operations import wait_until_healthy
from tests.support.nodes import on
from tests.support.waiting import wait_for

SESSIONS = 5
# The sessions are open at the same time, so that each has an smtpd process of its own.
CLIENT = r"""
import smtplib, sys
class Proxied(smtplib.SMTP):
    def _get_socket(self, *arguments):
        connection = super()._get_socket(*arguments)
        connection.sendall(b"PROXY TCP4 192.0.2.78 127.0.0.1 40000 25\r\n")
        return connection
clients = [Proxied("127.0.0.1", 10025, "mx.foreign.test", timeout=60) for _ in range(int(sys.argv[2]))]
for client in clients:
    client.ehlo()
    code, text = client.mail(sys.argv[1])
    code, text = client.rcpt("anna@alpha.test") if code == 250 else (code, text)
    print(code, text.decode().rpartition(": ")[2])
for client in clients:
    client.quit()
"""
ACCEPTED, DEFERRED = "250 2.1.5 Ok", "451 Temporary lookup failure"


def replies(sender, sessions):
    return on("mail1", "python3", "-c", CLIENT, sender, str(sessions)).splitlines()


def test_no_smtpd_process_repeats_a_failure_after_the_directory_is_back():
    assert replies("before@foreign.test", SESSIONS) == [ACCEPTED] * SESSIONS
    sql("REVOKE SELECT ON mail.active_domains FROM mail_reader")
    try:
        senders = (f"early{number}@early{number}.test" for number in range(1000))
        wait_for(lambda: replies(next(senders), 1) == [DEFERRED], 30, "lookups still succeed")
        assert replies("during@during.test", SESSIONS) == [DEFERRED] * SESSIONS
    finally:
        sql("GRANT SELECT ON mail.active_domains TO mail_reader")
    # Each proxymap process has its own retry interval. New senders, because a failure is cached for its sender.
    senders = (f"late{number}@late{number}.test" for number in range(1000))
    wait_for(lambda: replies(next(senders), 2 * SESSIONS) == [ACCEPTED] * 2 * SESSIONS, 60, "lookups still fail")
    assert replies("during@during.test", 2 * SESSIONS) == [ACCEPTED] * 2 * SESSIONS
    wait_until_healthy()
