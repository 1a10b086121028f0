"""For test_acme.py, on `outside`: keeps sessions open and makes verified handshakes while certificates are renewed.

Reads its settings as one line of JSON, prints "ready", runs until its input ends, and prints the result as JSON.
"""

import collections
import imaplib
import json
import select
import smtplib
import socket
import ssl
import sys
import time

SITE = json.loads(input())
CONTEXT = ssl.create_default_context()
LONGEST_SECONDS = 900
PAUSE_SECONDS = 1  # the firewalls limit the new connections of one source
serials, failures = collections.defaultdict(list), []


def handshakes():
    for address in SITE["addresses"]:
        for name, port in ((SITE["name"], 465), (SITE["name"], 993), (SITE["web_name"], 443)):
            try:
                connection = socket.create_connection((address, port), 20)
                with CONTEXT.wrap_socket(connection, server_hostname=name) as tls:
                    serials[port].append(tls.getpeercert()["serialNumber"])
            except OSError as error:
                failures.append(f"{time.strftime('%T')} {address} port {port}: {error!r}")


imap = imaplib.IMAP4_SSL(SITE["name"], ssl_context=CONTEXT, timeout=30)
imap.login(SITE["user"], SITE["password"])
smtp = smtplib.SMTP_SSL(SITE["name"], context=CONTEXT, timeout=30)
smtp.login(SITE["user"], SITE["password"])
handshakes()
print("ready", flush=True)
started = last_command = time.monotonic()
while not select.select([sys.stdin], [], [], PAUSE_SECONDS)[0] and time.monotonic() < started + LONGEST_SECONDS:
    handshakes()
    # Rarely, because Postfix limits the NOOPs of a session.
    if time.monotonic() > last_command + 15:
        assert smtp.noop()[0] == 250
        last_command = time.monotonic()
handshakes()
assert imap.select()[0] == "OK"
smtp.sendmail(SITE["user"], SITE["user"], f"From: {SITE['user']}\r\nSubject: renewed\r\n\r\nStill connected.\r\n")
imap.logout()
smtp.quit()
print(json.dumps({"serials": serials, "failures": failures}))
