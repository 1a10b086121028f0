"""dovecot-health-probe PORT: does the health service of this node (dovecot-health) say that Dovecot is of use?

Ends within DEADLINE seconds with exit 0 and "PONG", or not 0 and the reason.
"""

from ha_mail import sockets

DEADLINE = 4  # the service has told by then what it waited for in vain


def main(port: int) -> int:
    """Print the verdict; return the exit code."""
    try:
        answer = (
            sockets.ask(("127.0.0.1", port), b"PING\n", b"\n", DEADLINE).decode().strip()
            or "the health service closed the connection"
        )
    except OSError as error:
        answer = f"no answer from the health service ({error})"
    print(answer)
    return int(answer != "PONG")
