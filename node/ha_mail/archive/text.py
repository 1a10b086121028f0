"""The searchable text of a message. No message may stop the intake, so all work is bounded and nothing raises."""

from __future__ import annotations

import codecs
import contextlib
import dataclasses
import email
import email.header
import email.message
import email.parser
import hashlib
import html
import re
import unicodedata
from collections.abc import Iterator

PART_BYTES, TOTAL_BYTES, TOTAL_LINES, PARTS = 1_000_000, 4_000_000, 100_000, 2_000
HEADER_CHARACTERS, HEADER_ADDRESSES, ATTACHMENT_BYTES = 4_000, 1_000, 10_000
# Mail clients write these names for supersets, or names that Python lacks.
CHARSETS = {
    "iso-8859-1": "cp1252",
    "gb2312": "gb18030",
    "gbk": "gb18030",
    "euc-kr": "cp949",
    "ks_c_5601-1987": "cp949",
    "shift_jis": "cp932",
    "windows-31j": "cp932",
    "x-sjis": "cp932",
    "windows-874": "cp874",
    "iso-8859-8-i": "iso-8859-8",
}
# ASCII often labels 8-bit text. The others are Python's own, and some take quadratic time.
NOT_TRUSTED = ("ascii", "idna", "punycode", "unicode-escape", "raw-unicode-escape")
BINARY_PART = re.compile(rb"^content-type:\s*(application|image|audio|video)/", re.IGNORECASE | re.MULTILINE)
ADDRESS = re.compile(r"[^\s<>(),;:\"@]{1,64}@[^\s<>(),;:\"@']{1,255}")
# Scripts without spaces between words: Thai, Lao, Myanmar, Khmer, kana, Han and Hangul, whose particles are attached.
UNSPACED = re.compile("([\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af])")
INLINE_TAG = re.compile(r"</?(?:a|b|i|u|em|strong|span|font|wbr|sub|sup)\b[^<>]*>", re.IGNORECASE)
STROKES = str.maketrans("łøđħı", "lodhi")
# Accents, and invisible characters.
IGNORED = re.compile("[\u0300-\u036f\u00ad\u200b-\u200d\u2060\ufeff]")


@dataclasses.dataclass(frozen=True)
class Extract:
    """What the index and the lists need."""

    subject: str = ""
    author: str = ""
    message_id: str = ""
    addresses: tuple[str, ...] = ()  # of From, Sender, To, Cc and Bcc, in lower case
    shown_recipients: tuple[str, ...] = ()  # of To and Cc
    words: str = ""  # normalised
    # Equal for a delivered message and its original, which differ only in trace headers.
    fingerprint: str = ""


def normalise(words: str) -> str:
    """Text as it is indexed and searched. A word of an unspaced script becomes a phrase of its characters."""
    pieces, length = list[str](), 0
    # In pieces, because normalisation takes quadratic time for a run of accents, and can multiply the length.
    for start in range(0, len(words), 1000):
        piece = words[start : start + 1000].replace("\0", " ")
        if not piece.isascii():
            # SQLite removes only Latin accents.
            piece = IGNORED.sub("", unicodedata.normalize("NFKD", piece).casefold()).translate(STROKES)
            piece = UNSPACED.sub(r" \1 ", unicodedata.normalize("NFC", piece))
        pieces.append(piece)
        if (length := length + len(piece)) > TOTAL_BYTES:
            break
    return "".join(pieces)


def encodable(words: str) -> str:
    """Without lone surrogates, which SQLite and files refuse."""
    return words.encode("utf-8", "replace").decode()


def decode(data: bytes, charset: str | None) -> str:
    """A missing or unknown charset is taken for UTF-8, or else for Windows-1252."""
    name = (charset or "").lower().partition("*")[0]
    with contextlib.suppress(LookupError, ValueError):
        codec = codecs.lookup(CHARSETS.get(name, name)).name
        if codec not in NOT_TRUSTED:
            return encodable(data.decode(codec, "replace"))
    try:
        return data.decode()
    except UnicodeDecodeError:
        return data.decode("cp1252", "replace")


def _header(raw: str, charset: str | None) -> str:
    """RFC 2047, and 8-bit text in UTF-8 or in the charset of the body."""
    data = " ".join(raw[:HEADER_CHARACTERS].split()).encode("ascii", "surrogateescape")
    try:
        value = data.decode()
    except UnicodeDecodeError:
        value = decode(data, charset)

    def decoded(words: re.Match[str]) -> str:
        with contextlib.suppress(Exception):
            parts = email.header.decode_header(words[0])
            return "".join(part if isinstance(part, str) else decode(part, name) for part, name in parts)
        return words[0]

    return re.sub(r"=\?[^?\s]+\?[bqBQ]\?[^?]*\?=(?: ?=\?[^?\s]+\?[bqBQ]\?[^?]*\?=)*", decoded, value)


def _trimmed(message: bytes) -> bytes:
    """Without the bodies of large attachments, and within the limits; the parser needs several times its input."""
    pieces, start, size, lines = list[bytes](), 0, 0, 0
    while start < len(message) and size < TOTAL_BYTES and lines < TOTAL_LINES:
        end = message.find(b"\n--", start) + 1 or len(message)
        piece = message[start : min(end, start + PART_BYTES)]
        header_end = piece.find(b"\r\n\r\n", 0, ATTACHMENT_BYTES)
        if end - start > ATTACHMENT_BYTES and header_end > 0 and BINARY_PART.search(piece, 0, header_end):
            piece = piece[: header_end + 4]
        elif end - start > PART_BYTES:
            piece = piece[: piece.rfind(b"\n") + 1] or piece + b"\r\n"
        pieces.append(piece)
        start, size, lines = end, size + len(piece), lines + piece.count(b"\n") + piece.count(b"\r") // 2
    return b"".join(pieces)


def _without_markup(markup: str) -> str:
    pieces = re.split(r"<(/?)(?:style|script)\b[^<>]*>", markup, flags=re.IGNORECASE)
    visible = [pieces[0], *(piece for closing, piece in zip(pieces[1::2], pieces[2::2], strict=True) if closing)]
    return encodable(html.unescape(re.sub(r"<[^<>]*>", " ", INLINE_TAG.sub("", " ".join(visible)))))


def _raw_headers(part: email.message.Message) -> dict[str, str]:
    found = dict[str, list[str]]()
    for name, value in part.raw_items():
        found.setdefault(name.lower(), []).append(value)
    return {name: ", ".join(values) for name, values in found.items()}


def _texts(parsed: email.message.Message) -> Iterator[str]:
    for part, _count in zip(parsed.walk(), range(PARTS), strict=False):
        headers = _raw_headers(part)
        if any(len(headers.get(name, "")) > HEADER_CHARACTERS for name in ("content-type", "content-disposition")):
            # Their parameters would take quadratic time to parse.
            payload = part.get_payload(decode=True)
            yield decode(payload, None) if isinstance(payload, bytes) else ""
            continue
        charset = part.get_content_charset()
        yield from (_header(headers[name], charset) for name in ("from", "to", "cc", "subject") if name in headers)
        yield _header(encodable(part.get_filename("")).encode().decode("ascii", "surrogateescape"), charset)
        payload = part.get_payload(decode=True)
        if isinstance(payload, bytes) and part.get_content_maintype() in ("text", "multipart"):
            body = decode(payload, charset)
            yield _without_markup(body) if part.get_content_subtype() == "html" else body


def _addresses(headers: dict[str, str], *names: str) -> tuple[str, ...]:
    raw = " ".join(headers.get(name, "")[:100_000] for name in names)
    found = ADDRESS.findall(decode(raw.encode("ascii", "surrogateescape"), None).lower())
    return tuple(dict.fromkeys(address.lstrip("'") for address in found))[:HEADER_ADDRESSES]


def extract(message: bytes) -> Extract:
    """Of a message with CRLF line ends. What cannot be parsed is indexed as it is."""
    trimmed = _trimmed(message)
    body_start = message.find(b"\r\n\r\n") + 2 if b"\r\n\r\n" in message else len(message)
    top = email.message.Message()
    with contextlib.suppress(Exception):
        top = email.parser.BytesHeaderParser().parsebytes(trimmed[:body_start])
    headers = _raw_headers(top)
    is_sane = len(headers.get("content-type", "")) <= HEADER_CHARACTERS
    charset, words = None, None
    with contextlib.suppress(Exception):
        charset = top.get_content_charset() if is_sane else None
        words = "\n".join(_texts(email.message_from_bytes(trimmed))) if is_sane else None
    fingerprint = hashlib.sha256(
        ascii([headers.get(name, "").split() for name in ("from", "to", "date", "subject", "message-id")]).encode()
    )
    fingerprint.update(memoryview(message)[body_start:])
    return Extract(
        subject=_header(headers.get("subject", ""), charset),
        author=_header(headers.get("from", ""), charset),
        message_id=bare_id(decode(headers.get("message-id", "")[:1000].encode("ascii", "surrogateescape"), None)),
        addresses=_addresses(headers, "from", "sender", "to", "cc", "bcc"),
        shown_recipients=_addresses(headers, "to", "cc"),
        words=normalise(decode(trimmed, None) if words is None else words),
        fingerprint=fingerprint.hexdigest(),
    )


def bare_id(value: str) -> str:
    """A Message-ID without its angle brackets."""
    found = re.search(r"<([^<>]*)>", value)
    return (found[1] if found else value).strip()
