"""The clients, on `outside`. The first line of standard input names the service and an account, as JSON.

They start a session of each protocol at a fixed interval, whatever became of the earlier ones, until standard input is
closed. The result is {protocol: [[start, end, succeeded], ...]}.
"""

import asyncio
import json
import ssl
import sys
import time

SITE = json.loads(sys.stdin.readline())
TLS = {"ssl": ssl.create_default_context(cadata=SITE["ca"]), "server_hostname": SITE["name"]}
INTERVAL_SECONDS, TIMEOUT_SECONDS = 0.25, 3
# The port, the options of the connection, and each command with the start of its positive answer.
PROTOCOLS = {
    "smtp": (
        25,
        {},
        [
            ("", "220 "),
            ("EHLO client.plain.test\r\n", "250 "),
            ("MAIL FROM:<bench@plain.test>\r\n", "250 "),
            (f"RCPT TO:<{SITE['address']}>\r\n", "250 "),
        ],
    ),
    "imap": (
        993,
        TLS,
        [("", "* OK"), (f"a LOGIN {SITE['address']} {SITE['password']}\r\n", "a OK"), ("a SELECT INBOX\r\n", "a OK")],
    ),
}


async def converse(port, options, dialog):
    reader, writer = await asyncio.open_connection(SITE["vips"][0], port, **options)
    try:
        for command, expected in dialog:
            writer.write(command.encode())
            while not (line := (await reader.readuntil()).decode()).startswith(expected):
                if not line.startswith(("220-", "250-", "* ")):
                    return False
        return True
    finally:
        writer.transport.abort()


async def attempt(protocol):
    began = time.time()
    try:
        succeeded = await asyncio.wait_for(converse(*PROTOCOLS[protocol]), TIMEOUT_SECONDS)
    except (OSError, EOFError):
        succeeded = False
    return began, time.time(), succeeded


async def main():
    attempts = {protocol: [] for protocol in PROTOCOLS}
    closed = asyncio.create_task(asyncio.to_thread(sys.stdin.read))
    while not closed.done():
        for protocol, tasks in attempts.items():
            tasks.append(asyncio.create_task(attempt(protocol)))
        await asyncio.sleep(INTERVAL_SECONDS)
    print(json.dumps({protocol: await asyncio.gather(*tasks) for protocol, tasks in attempts.items()}))


if __name__ == "__main__":
    asyncio.run(main())
