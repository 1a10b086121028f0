"""Moves name resolution to Unbound and back. While port 53 changes hands, resolv.conf names other servers."""

import pathlib

from ha_mail import Problem, commands
from ha_mail.internet.unbound import probe, resolv_conf

UNITS = ("unbound.socket", "unbound.service")
WATCHDOG = "ha-mail-unbound-watchdog.service"
DNSMASQ_UNIT = pathlib.Path("/etc/systemd/system/ha-mail-resolver.service")
DNSMASQ_CONFIG = pathlib.Path("/etc/ha-mail/resolver.conf")
START_SECONDS = 20


def is_on() -> bool:
    """Whether turn_on() has nothing to do."""
    properties = "--property=ActiveState,UnitFileState"
    states = commands.output("systemctl", "show", "--value", properties, *UNITS, WATCHDOG).split()
    return set(states) == {"active", "enabled"} and resolv_conf.is_claimed() and not DNSMASQ_UNIT.exists()


def _start() -> None:
    commands.output("systemctl", "enable", "--now", *UNITS)
    if not probe.answers(START_SECONDS):
        raise Problem(f"found no answer at 127.0.0.1:53, expected one within {START_SECONDS} s.")


def turn_on() -> None:
    """Replace the dnsmasq of role resolver, which returns if Unbound does not start."""
    if DNSMASQ_UNIT.exists():
        commands.output("systemctl", "disable", "--now", "--no-reload", DNSMASQ_UNIT.name)
    try:
        _start()
    except Problem as problem:
        if not resolv_conf.is_claimed():
            commands.output("systemctl", "disable", "--now", *UNITS)
        if DNSMASQ_UNIT.exists():
            commands.output("systemctl", "enable", "--now", DNSMASQ_UNIT.name)
        raise Problem(f'{problem} See "journalctl -u unbound.socket -u unbound".') from problem
    resolv_conf.claim()
    DNSMASQ_CONFIG.unlink(missing_ok=True)
    DNSMASQ_UNIT.unlink(missing_ok=True)
    commands.output("systemctl", "enable", "--now", WATCHDOG)


def _disable(*units: str) -> None:
    for unit in units:
        # An interrupted installation or removal leaves only some of them.
        if commands.run("systemctl", "cat", unit).returncode == 0:
            commands.output("systemctl", "disable", "--now", unit)


def turn_off() -> None:
    """Restore resolv.conf, then free the port."""
    _disable(WATCHDOG)
    if not resolv_conf.release():
        raise Problem(
            f"found no {resolv_conf.PATH}{resolv_conf.SAVED_SUFFIX}, expected the former name servers there. Unbound "
            f"keeps running. Set mail_nameservers or write a new {resolv_conf.PATH}, and run mail.ha.site again."
        )
    _disable(*UNITS)
