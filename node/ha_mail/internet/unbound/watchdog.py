"""Restarts a hung Unbound, which has no support for systemd's watchdog, and guards resolv.conf."""

from ha_mail import Problem, commands, daemon, log
from ha_mail.internet.unbound import probe, resolv_conf

UNIT = "unbound.service"
INTERVAL_SECONDS = 1
PROBE_SECONDS = 2
# Counted, not timed, so that a paused virtual machine is no evidence of a hang.
CONFIRMATIONS = 2


def _invocation() -> str:
    """The ID of the unit's run; empty while it starts, is stopped, or is frozen by systemctl."""
    text = commands.output("systemctl", "show", "--property=ActiveState,FreezerState,InvocationID", UNIT)
    unit = dict(line.partition("=")[::2] for line in text.splitlines())
    return unit["InvocationID"] if (unit["ActiveState"], unit["FreezerState"]) == ("active", "running") else ""


def restart_if_hung() -> None:
    """Kill Unbound if one run of it misses several probes in a row. systemd starts it again."""
    if probe.answers(PROBE_SECONDS) or not (invocation := _invocation()):
        return
    if any(probe.answers(PROBE_SECONDS) for _ in range(CONFIRMATIONS)) or _invocation() != invocation:
        return
    log.warning("Unbound does not answer, and is restarted.")
    commands.output("systemctl", "kill", "--signal=KILL", "--kill-whom=main", UNIT)


def guard_resolv_conf() -> None:
    """DHCP clients rewrite the file with each lease."""
    if resolv_conf.claim():
        log.warning(f"Another program changed {resolv_conf.PATH}. It names only Unbound again.")


def _step() -> float:
    for duty in (guard_resolv_conf, restart_if_hung):
        try:
            duty()
        except (OSError, Problem) as error:
            log.error(str(error))
    return INTERVAL_SECONDS


def run() -> None:
    """Never returns."""
    daemon.run(_step)
