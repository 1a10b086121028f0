# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The questions, and the dialogue that takes their answers from arguments or from the terminal."""

from __future__ import annotations

import copy
import dataclasses
import functools
import re
from collections.abc import Callable, Mapping

from . import values
from .site import BACKUP_HOST, LOAD_BALANCERS, MAIL_SERVERS, SEATS, SERVICE_ADDRESSES, Site, following
from .values import InputError

FREE_ADDRESSES = len(SERVICE_ADDRESSES) + SEATS
_SERVER_NAME = re.compile(r"(?:mail|smtp|imap|mx|www)\.(.+\..+)", re.IGNORECASE)


@dataclasses.dataclass(frozen=True)
class Question:
    """``apply`` puts an answer into the site or raises InputError. Without a default, an answer is required."""

    prompt: str
    apply: Callable[[Site, str], None]
    default: str = ""


@dataclasses.dataclass(frozen=True)
class Terminal:
    """``read`` prompts for a line, and returns None without a terminal. ``option`` precedes NAME=VALUE in a command."""

    read: Callable[[str], str | None]
    write: Callable[[str], None]
    option: str = ""


def _domain(site: Site, answer: str) -> None:
    site.domain = values.domain(answer)


def _machines(site: Site, answer: str) -> None:
    addresses = values.address_list(answer)
    if len(addresses) not in (3, 5):
        raise InputError(
            f"found {len(addresses)} addresses, expected three or five; "
            "for another number, edit hosts.yml afterwards or copy inventories/example"
        )
    names = MAIL_SERVERS if len(addresses) == 3 else LOAD_BALANCERS + MAIL_SERVERS
    for name, (address, subnet) in zip(names, addresses, strict=True):
        site.add(name, address, subnet)


def _free(site: Site, answer: str) -> None:
    if values.is_none(answer):
        if LOAD_BALANCERS[0] in site.addresses:
            raise InputError("found none, expected free addresses for five machines; at a hoster, give three machines")
        return
    first, subnet = values.address(answer)
    lan = subnet or next(iter(site.subnets.values()), None) or values.network(answer)
    try:
        site.set_lan(lan)
    except InputError as error:
        raise InputError(f"{error}; give free addresses in the machines' LAN, or none if they share no LAN") from None
    for offset, name in enumerate((*SERVICE_ADDRESSES, "seats")):
        site.add(name, following(first, offset))


def _user(site: Site, answer: str) -> None:
    site.user = values.user(answer)


def _backup(site: Site, answer: str) -> None:
    if not values.is_none(answer):
        site.add(BACKUP_HOST, *values.address(answer))


def _encrypt(site: Site, answer: str) -> None:
    site.encrypted = values.yes_or_no(answer)


def _alerts(site: Site, answer: str) -> None:
    if not values.is_none(answer):
        site.receiver = values.receiver_type(answer)


def _network(site: Site, answer: str) -> None:
    site.set_lan(values.network(answer))


def _address(name: str, site: Site, answer: str) -> None:
    site.add(name, *values.address(answer))


DOMAIN = {"domain": Question("Your mail domain, as in example.org; clients will connect to mail.example.org", _domain)}
LAYOUT = {
    "machines": Question(
        "Addresses of your three machines (or of five: two load balancers, then three mail servers)", _machines
    ),
    "free": Question(
        f"If they share a LAN, the first of {FREE_ADDRESSES} consecutive free addresses in it, as in "
        "192.0.2.101/24.\nAt a hoster, answer none",
        _free,
    ),
}
OPTIONS = {
    "user": Question("The user who logs in by ssh; any but root needs sudo", _user, "root"),
    "backup": Question("Address of one more Debian 13 machine, which makes the backups", _backup, "none"),
    "encrypt": Question(
        "Encrypt passwords and keys with ansible-vault? Every run then needs its password", _encrypt, "no"
    ),
    "alerts": Question("How you are paged: ntfy, slack or webhook. You give its URL later", _alerts, "none"),
}
# The alternative to LAYOUT, for five machines.
EACH_ADDRESS = {
    "network": Question("The network of the five machines, as in 192.0.2.0/24", _network),
    **{
        name: Question(prompt, functools.partial(_address, name))
        for name, prompt in {
            "lb1": "Address of the first load balancer",
            "lb2": "Address of the second load balancer",
            "mail1": "Address of the first mail server",
            "mail2": "Address of the second mail server",
            "mail3": "Address of the third mail server",
            "service1": "A free address in that network, at which clients find the service",
            "service2": "A second one",
            "seats": f"The first of {SEATS} consecutive free addresses, over which users are spread",
        }.items()
    },
}
NAMES = [*DOMAIN, *LAYOUT, *OPTIONS, *EACH_ADDRESS]


def parse_arguments(arguments: list[str]) -> dict[str, str]:
    """``{name: answer}`` of NAME=VALUE arguments."""
    given: dict[str, str] = {}
    for argument in arguments:
        name, equals, answer = argument.partition("=")
        if name not in NAMES or not equals:
            raise InputError(
                f"found '{name}', expected only {', '.join(NAMES)}; "
                "give each as NAME=VALUE, with commas between addresses"
            )
        if name in given:
            raise InputError(f"found {name} twice, expected it once; remove one")
        given[name] = answer.strip()
    if given.keys() & LAYOUT and given.keys() & EACH_ADDRESS:
        raise InputError(
            f"found {min(given.keys() & LAYOUT)} and {min(given.keys() & EACH_ADDRESS)}, expected either "
            "machines and free, or each address by its name; remove one kind"
        )
    return given


def ask(given: Mapping[str, str], terminal: Terminal) -> Site:
    """Check the answers that are given, and ask for the others."""
    each_address = bool(given.keys() & EACH_ADDRESS)
    questions = DOMAIN | (EACH_ADDRESS if each_address else LAYOUT) | OPTIONS
    # A script that gives each address knows nothing of the options, and must not wait for them at a terminal.
    if each_address:
        given = {name: question.default for name, question in OPTIONS.items()} | dict(given)
    # Nor must a script for 1.0.0, which had all questions but this one.
    if questions.keys() - given.keys() == {"alerts"}:
        given = {**given, "alerts": OPTIONS["alerts"].default}
    site = Site()
    for name, question in questions.items():
        if name in given:
            answer = given[name] or question.default
        elif (typed := _prompt(name, question, site, terminal)) is not None:
            answer = typed
        else:
            missing = [other for other in questions if other not in given and other not in OPTIONS]
            raise InputError(
                f"found no terminal to ask for {', '.join(missing)}, expected them as arguments; "
                f"add {terminal.option}{name}=... and so on"
            )
        try:
            question.apply(site, answer)
        except InputError as error:
            raise InputError(f"{name}: {error}") from None
        if name == "domain" and site.domain != answer:
            terminal.write(f"  The domain is written {site.domain}.")
    if _SERVER_NAME.fullmatch(given.get("domain", "")):
        terminal.write(f"  Note: addresses will end in @{site.domain}, and clients will connect to mail.{site.domain}.")
    return site


def _prompt(name: str, question: Question, site: Site, terminal: Terminal) -> str | None:
    """Ask until an answer is valid for the site, and return it. Without a terminal: the default, or None."""
    while True:
        line = terminal.read(f"{question.prompt}{f' [{question.default}]' if question.default else ''}: ")
        if line is None:
            return question.default or None
        answer = line.strip() or question.default
        if not answer:
            continue
        try:
            if name == "domain" and (server := _SERVER_NAME.fullmatch(answer)):
                raise InputError(
                    f"'{answer}' looks like a server's name, expected the part of your addresses after "
                    f"the @; answer {server[1]}, or @{answer} if they really end in that"
                )
            question.apply(copy.deepcopy(site), answer)
        except InputError as error:
            terminal.write(f"  {error}.")
        else:
            return answer
