"""Tells mail from ciphertext and other data, which a server without the right plugin or key serves as a message."""

from __future__ import annotations

import re

START_BYTES = 1024
MAIL_CRYPT = b"CRYPTED\x03\x07"
# No signature includes a NUL, because Dovecot sends those as 0x80.
ENCRYPTED = {
    "Dovecot's mail_crypt": (MAIL_CRYPT,),
    "OpenPGP": (b"-----BEGIN PGP MESSAGE-----",),
    "OpenSSL": (b"Salted__", b"U2FsdGVkX1", b"-----BEGIN PKCS7-----", b"-----BEGIN CMS-----"),
    "age": (b"age-encryption.org/", b"-----BEGIN AGE ENCRYPTED FILE-----"),
}
# Dovecot 2.4 decompresses these.
SUPPORTED = {"gzip": b"\x1f\x8b", "bzip2": b"BZh", "zstd": b"\x28\xb5\x2f\xfd", "lz4": b"Dovecot-LZ4"}
COMPRESSED = {**SUPPORTED, "xz": b"\xfd7zXZ", "the lz4 program": b"\x04\x22\x4d\x18", "zip": b"PK\x03\x04"}
HEADER = re.compile(rb"\s*(>?From |To:|Cc:|[A-Za-z][\w.-]{3,}[ \t]*:)")
# A tenth of random bytes are control characters. ISO-2022 text uses SO, SI and ESC.
CONTROL = re.compile(rb"[\x00-\x08\x10-\x1a\x1c-\x1f\x7f]|\x80(?=\x80\x80)")
BINARY_SHARE = 0.02
# Also matches hexadecimal digits. A repeated letter or a ruler has too few different characters.
BASE64 = re.compile(rb"(-----BEGIN [A-Z0-9 ]+-----\s+)?[\w+/-]{32}[\w+/=\r\n-]*(-----END [A-Z0-9 -]*)?")
BASE64_MIN_CHARACTERS = 12


def why_not_mail(text: bytes) -> str:
    """Empty for a message. That includes one with an encrypted or binary body, and plain text without a header."""
    start = text[:START_BYTES]
    if HEADER.match(start):
        return ""
    if not text or text.isspace():
        return "it is empty"
    for name, signatures in ENCRYPTED.items():
        if start.lstrip().startswith(signatures):
            return f"it is encrypted with {name}"
    for name, signature in COMPRESSED.items():
        if start.startswith(signature):
            return f"it is compressed with {name}, and was not decompressed"
    if len(CONTROL.findall(start)) > len(start) * BINARY_SHARE:
        return "it is binary data without a header, so it may be encrypted, compressed or damaged"
    is_base64 = BASE64.fullmatch(start.strip()) and len(set(start)) >= BASE64_MIN_CHARACTERS
    return "it is base64 data without a header, so it may be encrypted" if is_base64 else ""


def crlf_size(text: bytes) -> int:
    """The size in bytes that IMAP reports."""
    return len(text) + text.count(b"\n") - text.count(b"\r\n")


def why_short(size: int, expected: int) -> str:
    """Empty if at most a final line break is missing."""
    if size + len(b"\r\n") >= expected:
        return ""
    return f"it is truncated to {size} of {expected} bytes (-e accept=truncated skips this check)"
