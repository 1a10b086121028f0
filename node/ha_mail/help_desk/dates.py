"""Dates on the command line. Only forms that every country reads alike are accepted. Pure."""

import contextlib
import datetime
import re

from ha_mail import Problem

_AGO = re.compile(r"([0-9]{1,4}) *(minute|hour|day|week)s?( ago)?")
_ISO = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}([ t][0-9]{2}:[0-9]{2}(:[0-9]{2})?(z|[-+][0-9]{2}:?[0-9]{2})?)?")
_AMBIGUOUS = re.compile(r"[0-9]{1,2}[-./ ]+[0-9]{1,2}([-./ ]+[0-9]{0,4})?")


def _refusal(option: str, text: str, expected: str) -> Problem:
    why = ", in which day and month are ambiguous" if _AMBIGUOUS.fullmatch(text.strip()) else ""
    return Problem(f"{option}: found {text!r}{why}; expected {expected}. Nothing was changed.")


def day(option: str, text: str) -> datetime.date:
    """:raises Problem: it is no calendar date of ISO 8601"""
    if (match := _ISO.fullmatch(text.strip())) and not match[1]:
        with contextlib.suppress(ValueError):
            return datetime.date.fromisoformat(match[0])
    raise _refusal(option, text, "a date as YEAR-MONTH-DAY, such as 2027-01-31")


def past(option: str, text: str, now: datetime.datetime) -> datetime.datetime:
    """A moment that has passed; in UTC unless the text has an offset.

    :raises Problem: it is none
    """
    words, midnight = text.strip().lower(), now.replace(hour=0, minute=0, second=0, microsecond=0)
    if words in ("today", "yesterday"):
        return midnight - datetime.timedelta(days=words == "yesterday")
    if ago := _AGO.fullmatch(words):
        return now - datetime.timedelta(**{f"{ago[2]}s": int(ago[1])})
    if _ISO.fullmatch(words):
        with contextlib.suppress(ValueError):
            moment = datetime.datetime.fromisoformat(words.upper())
            if (moment := moment.replace(tzinfo=moment.tzinfo or datetime.UTC)) <= now and moment.year >= 1970:
                return moment
    raise _refusal(option, text, 'a past time in UTC, such as 2027-01-31, "2027-01-31 08:00" or "3 days ago"')


def text_of(seconds: float) -> str:
    """A moment for people."""
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%Y-%m-%d %H:%M UTC")
