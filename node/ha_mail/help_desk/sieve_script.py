"""Reads and changes the out-of-office rule of a Sieve script (RFC 5228, 5230). Pure; all other rules stay as they are.

The rule has the form that Roundcube writes, so that its user can change it there.
"""

import dataclasses
import datetime
import re
from collections.abc import Iterator

from ha_mail import Problem

HEADING = "# rule:[Out of Office]\n"
_TOKEN = re.compile(
    r"""(?P<comment>\#[^\n]*|/\*.*?(?:\*/|\Z)) | text:.*?(?:^\.\r?$|\Z)
    | "(?P<string>(?:[^"\\]|\\.)*+)(?:"|\\?\Z) | (?P<word>:?\w+) | (?P<mark>[;{}])""",
    re.VERBOSE | re.DOTALL | re.MULTILINE | re.IGNORECASE,
)
_DATE_TESTS = {"true", "allof", "currentdate"}
_HEADING_AT_END = re.compile(r"^# rule:\[[^\n]*\]\s*\Z", re.MULTILINE)


@dataclasses.dataclass
class Statement:
    """A command at the top level; an ``if`` includes its ``elsif`` and ``else``."""

    start: int
    end: int = 0
    # Each command in it, as its words and its strings. A string begins with a quotation mark.
    commands: list[list[str]] = dataclasses.field(default_factory=list)

    @property
    def names(self) -> list[str]:
        """Of its commands."""
        return [command[0] for command in self.commands]

    @property
    def is_off(self) -> bool:
        """Whether it is disabled in the way of Roundcube."""
        return self.commands[0] == ["if", "false"] and not {"elsif", "else"} & set(self.names)


def statements(script: str) -> list[Statement]:
    """In their order."""
    found: list[Statement] = []
    depth, is_in_command = 0, False
    for token in _TOKEN.finditer(script):
        if token["mark"]:
            depth, is_in_command = depth + (token["mark"] == "{") - (token["mark"] == "}"), False
            if found:
                found[-1].end = token.end()
        elif token["word"] or token["string"] is not None:
            word = token["word"].lower() if token["word"] else '"' + re.sub(r"(?s)\\(.)", r"\1", token["string"])
            if not is_in_command:
                if not found or (not depth and word not in ("elsif", "else")):
                    found.append(Statement(token.start()))
                found[-1].commands.append([])
            found[-1].commands[-1].append(word)
            is_in_command = True
    return found


def _commands(script: str, name: str) -> Iterator[list[str]]:
    return (command for one in statements(script) if not one.is_off for command in one.commands if command[0] == name)


def redirects(script: str) -> list[str]:
    """The addresses to which it can send mail on."""
    return sorted({command[-1][1:] for name in ("redirect", "notify") for command in _commands(script, name)})


def replies(script: str) -> bool:
    """Whether it has an out-of-office rule that is not disabled."""
    return any(_commands(script, "vacation"))


def without_reply(script: str) -> str:
    """:raises Problem: the rule does more than reply between two dates"""
    for one in reversed(statements(script)):
        if "vacation" not in one.names or one.is_off:
            continue
        tests = {word for word in one.commands[0][1:] if word[0] not in ':"'}
        if one.names != ["vacation"] and not (one.names == ["if", "vacation"] and tests <= _DATE_TESTS):
            raise Problem(
                "found an automatic reply in a filter that has other conditions or actions, expected a plain "
                "out-of-office rule. The user has to change that filter. Nothing was changed."
            )
        script = _HEADING_AT_END.sub("", script[: one.start]) + re.sub(r"\A\r?\n", "", script[one.end :])
    return script


def _quoted(text: str, extensions: set[str]) -> str:
    # These two extensions give "${" a meaning.
    if "variables" in extensions:
        text = text.replace("${", "$${ha_mail_unset}{")
    elif "encoded-character" in extensions:
        text = text.replace("${", "${hex:24}{")
    return '"' + re.sub(r'["\\]', r"\\\g<0>", text) + '"'


def with_reply(
    script: str, subject: str, message: str, first_day: datetime.date | None, last_day: datetime.date | None
) -> str:
    """The script with this rule before all others, in place of an earlier one.

    :raises Problem: as :func:`without_reply`, or the reply could conflict with another action
    """
    for name in ("include", "reject", "ereject"):
        if any(_commands(script, name)):
            raise Problem(
                f'found "{name}" in the filters, with which a reply can make the whole script fail. The user has to '
                "add the reply. Nothing was changed."
            )
    script = without_reply(script)
    required = [one for one in statements(script) if one.names == ["require"]]
    extensions = {word[1:] for one in required for word in one.commands[0][1:]}
    tests = [
        f'currentdate :zone "+0000" :value "{relation}" "date" "{day}"'
        for relation, day in (("ge", first_day), ("le", last_day))
        if day
    ]
    needed = sorted({"vacation", *(("date", "relational") if tests else ())} - extensions)
    place = required[-1].end if required else 0
    head, rest = script[:place] + "\n" * bool(place), re.sub(r"\A\r?\n", "", script[place:])
    if needed:
        head += "require [" + ", ".join(f'"{name}"' for name in needed) + "];\n"
    condition = f"allof ({', '.join(tests)})" if tests else "true"
    options = f":subject {_quoted(subject, extensions)} " if subject else ""
    return f"{head}{HEADING}if {condition}\n{{\n\tvacation {options}{_quoted(message, extensions)};\n}}\n{rest}"
