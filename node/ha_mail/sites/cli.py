"""Shows and changes which of two sites is active. docs/disaster-recovery.md explains the commands.

Exit codes: 1 a failure, 3 and 4 the switch needs --confirmed (4: no node of the old site answers), 75 the rejoin goes
on. A command that changed something, or would, ends its output with the line "changed".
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
from ha_mail.sites import gate, membership, settings, status
from ha_mail.sites.api import Nodes
from ha_mail.sites.rejoin import Rejoin, Unfinished
from ha_mail.sites.service import Service
from ha_mail.sites.switch import Options, Switch, Unconfirmed

UNCONFIRMED, SITE_IS_SILENT, UNFINISHED = 3, 4, 75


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


def _run(options: argparse.Namespace) -> bool:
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
        rejoin = Rejoin(config, options.site, _show)
        rejoin.run(options.check, options.force, options.seconds)
        return rejoin.changed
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
