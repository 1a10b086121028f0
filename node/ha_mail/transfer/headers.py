"""Separates a message as Postfix accepted it from the header fields that its delivery has added."""

from __future__ import annotations

import itertools
import re

FIELD = re.compile(rb"[^\n]+(?:\n[ \t][^\n]*)*")
HEADER_END = re.compile(rb"^\r?\n", re.MULTILINE)
MTA_HOP = re.compile(rb"\(Postfix|\swith \w*SMTP", re.IGNORECASE)


def fields(text: bytes) -> list[bytes]:
    """The header fields, with line feeds inside and none at their end."""
    end = HEADER_END.search(text)
    return FIELD.findall(text[: end.start() if end else None].replace(b"\r\n", b"\n"))


def body(text: bytes) -> bytes:
    """What follows the header, with line feeds."""
    end = HEADER_END.search(text)
    return text[end.end() :].replace(b"\r\n", b"\n") if end else b""


def _is_added_on_top(field: bytes) -> bool:
    if field.startswith(b"Received:"):
        return not MTA_HOP.search(field)
    return field.startswith((b"Return-Path:", b"Delivered-To:", b"X-Original-To:"))


def accepted_fields(text: bytes) -> list[bytes]:
    """The fields that all deliveries of one queue file have in common, including Postfix's own Received field."""
    unmarked = (field for field in fields(text) if not field.startswith(b"X-HA-Mail-"))
    return list(itertools.dropwhile(_is_added_on_top, unmarked))
