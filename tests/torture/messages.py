"""The messages and folder names that users make. A message follows from its token, so any copy of it can be checked."""

import base64
import random
import re

HEADER = "X-Torture"
RECENTLY_DELETED = "Recently deleted"
STANDARD_FOLDERS = ("INBOX", "Archive", "Drafts", "Junk", "Sent", "Trash", RECENTLY_DELETED)
# Names that have been taken for options, patterns, lock files, line ends or paths. {} is a serial number.
AWKWARD_NAMES = (
    "plain{}",
    "two words {}",
    "-Old{}",
    "*Tax{}",
    "100%{}",
    "yarn{}.lock",
    "Entwürfe{}",
    "受信{}",
    "R&D{}",
    'say "{}"',
    "back\\slash{}",
    "line\u2028end{}",
    "it's $(x{})",
    ".hidden{}",
    "u.{}",
    "Projects/p{}",
)


def owner_of(token: str) -> str:
    """The user for whom a message was made; a token is OWNER-SERIAL."""
    return token.rpartition("-")[0]


def with_body_of(token: str, other: str) -> str:
    """The token OWNER-SERIAL_ORIGINAL of a message that has the body of another message of its owner."""
    return f"{token}_{re.split('[-_]', other)[-1]}"


def body(token: str) -> bytes:
    """The body with LF line ends: mostly under 2 kB, sometimes 60 kB."""
    token = re.sub(r"-\d+_(\d+)$", r"-\1", token)
    rng = random.Random(token)
    lines = 800 if rng.random() < 0.03 else rng.randint(1, 25)
    return base64.encodebytes(rng.randbytes(57 * lines)) + f".end of {token}\n".encode()


def compose(token: str, author: str = "sender@foreign.test") -> bytes:
    """The message as it is sent."""
    headers = f"From: {author}\nSubject: {token}\nMessage-ID: <{token}@foreign.test>\n{HEADER}: {token}\n\n"
    return (headers.encode() + body(token)).replace(b"\n", b"\r\n")


def token_in(raw: bytes) -> str:
    """The token in the header of a message or of a message file; empty if it has none."""
    header = raw.replace(b"\r\n", b"\n").partition(b"\n\n")[0]
    found = re.search(rf"^{HEADER}: ([\w-]+)$".encode(), header, re.MULTILINE)
    return found[1].decode() if found else ""


def is_intact(raw: bytes) -> bool:
    """Whether a message or a message file has the whole body that belongs to its token."""
    return b"\n\n" + body(token_in(raw)) in raw.replace(b"\r\n", b"\n")


def encode_name(name: str) -> str:
    """A folder name in modified UTF-7 (RFC 3501, 5.1.3), as it is on the wire, on disk and in the history."""

    def shifted(match: re.Match[str]) -> str:
        return "&" + base64.b64encode(match[0].encode("utf-16-be"), b"+,").decode().rstrip("=") + "-"

    return re.sub(r"[^ -~]+", shifted, name.replace("&", "&-"))


def stored_flags(flags: str) -> list[str]:
    """The flags that are judged. \\Recent belongs to a session, and \\Deleted is the first half of an expunge."""
    return sorted(set(flags.split()) - {"\\Recent", "\\Deleted"})
