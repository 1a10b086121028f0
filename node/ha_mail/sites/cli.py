"""Shows and changes which of two sites is active. docs/disaster-recovery.md explains the commands.

Exit codes: 1 a failure, 3 and 4 a confirmation is needed (4: no node of the old site of a switch answers), 75 the
rejoin goes on. A command that changed something, or would, ends its output with the line "changed".
"""

from __future__ import annotations

import argparse
import json
import math
import os
import sys
import urllib.request

from ha_mail import Problem, commands, site
from ha_mail.etcd import EtcdError
from ha_mail.sites import gate, lost_quorum, membership, removal, settings, status
from ha_mail.sites.api import Nodes
from ha_mail.sites.rejoin import Rejoin, Unfinished
from ha_mail.sites.service import Service
from ha_mail.sites.switch import Options, Switch, Unconfirmed

UNCONFIRMED, SITE_IS_SILENT, UNFINISHED = 3, 4, 75
RESUME_SECONDS = 120.0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_subparsers(dest="command", required=True).add_parser
    add("status", help="the state of both sites").add_argument("--json", action="store_true")
    switch = add("switch", help="make a site the active one")
    switch.add_argument("--confirmed", action="store_true", help="silent nodes of the old site are powered off")
    switch.add_argument("--prepare", action="store_true", help="only announce the switch, before fencing")
    rejoin = add("rejoin", help="make a site the standby")
    rejoin.add_argument("--seconds", type=float, default=math.inf, help="wait so long for the mailboxes")
    for command, force in ((switch, "also if it is not the standby"), (rejoin, "do not save its directory")):
        command.add_argument("site")
        command.add_argument("--check", action="store_true", help="only show what would happen")
        command.add_argument("--force", action="store_true", help=force)
    remove = add("remove", help="give up the other site or the witness")
    remove.add_argument("site", nargs="?", help=f'its name, or "{removal.WITNESS}"; by default the other site')
    remove.add_argument("--check", action="store_true", help="only show what would happen")
    remove.add_argument("--confirm", default="", metavar="SITE", help="the other site's name, to accept the loss")
    remove.add_argument("--from-inventory", action="store_true", help="for site.yml, whose inventory lacks it")
    recover = add("recover", help="for recover-quorum.yml: one step of giving up the other site")
    recover.add_argument("step", choices=lost_quorum.STEPS)
    recover.add_argument("lost", nargs="+", help="the lost nodes of this site")
    add("resume", help="for site.yml: make the passive site the standby again once no node has a witness")
    add("run", help="for ha-mail-site.service")
    add("init", help="for site.yml: prepare etcd for the settings on standard input").add_argument(
        "--first", default=""
    )
    add("database-settings", help="for site.yml: give Patroni the settings on standard input")
    add("leave", help="for site.yml: become a single site").add_argument("--check", action="store_true")
    add("open", help="for site.yml: remove the gate of a single site")
    return parser


def _show(line: str) -> None:
    print(line, flush=True)


def _status(config: settings.Settings, as_json: bool) -> str:
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{config.ports['site_status']}/", timeout=5) as response:
            own = json.load(response)
    except (OSError, ValueError) as error:
        raise Problem(f'the daemon does not answer ({error}). See "journalctl -u ha-mail-site".') from None
    return json.dumps(own) if as_json else status.text(config, own, Nodes(config).statuses())


def _rejoin(config: settings.Settings, name: str, check: bool, force: bool, seconds: float) -> bool:
    rejoin, was_given_up = Rejoin(config, name, _show), removal.begin_return(config, name, check)
    if was_given_up and check:
        _show(f"{name} was given up. The rejoin would take it back, and make it the standby.")
        return True
    rejoin.run(check, force, seconds)
    return was_given_up or rejoin.changed


def _run(options: argparse.Namespace) -> bool:  # noqa: PLR0911 - one return for each command
    """Whether anything was changed."""
    if options.command == "init":
        installed = settings.load() if os.path.exists(site.CONFIGURATION) else None
        changes = membership.initialize(settings.parse(sys.stdin.read()), installed, options.first)
        _show(" ".join(changes))
        return bool(changes)
    config = settings.load()
    if options.command == "switch":
        switch = Switch(
            config, options.site, Options(options.check, options.confirmed, options.force, options.prepare), _show
        )
        switch.run()
        return switch.changed
    if options.command == "rejoin":
        return _rejoin(config, options.site, options.check, options.force, options.seconds)
    if options.command == "remove":
        chosen = removal.Options(options.check, options.confirm, options.from_inventory)
        remove = removal.Removal(config, config.other.name if options.site is None else options.site, chosen, _show)
        remove.run()
        return remove.changed
    if options.command == "resume":
        passive = removal.site_to_rejoin(config, _show)
        return bool(passive) and _rejoin(config, passive, check=False, force=False, seconds=RESUME_SECONDS)
    if options.command == "recover":
        return lost_quorum.run(config, options.step, options.lost, _show)
    if options.command == "status":
        _show(_status(config, options.json))
    elif options.command == "database-settings":
        membership.set_database_settings(config, json.load(sys.stdin))
    elif options.command == "leave":
        (membership.check_leaving if options.check else membership.leave)(config)
    elif options.command == "open":
        commands.output(gate.NFT, gate.REMOVE)
    else:
        Service(config).run()
    return False


def main() -> int:
    """Entry point."""
    try:
        if _run(_parser().parse_args()):
            _show("changed")
    except Unfinished as progress:
        _show(str(progress))
        return UNFINISHED
    except (Problem, EtcdError) as problem:
        print(f"etcd: {problem}. Run this again." if isinstance(problem, EtcdError) else problem, file=sys.stderr)
        if isinstance(problem, Unconfirmed):
            return SITE_IS_SILENT if problem.site_is_silent else UNCONFIRMED
        return 1
    return 0
