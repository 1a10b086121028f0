"""The state, for people."""

from __future__ import annotations

import time
from typing import Any

from ha_mail import Problem

from ha_mail_replicator.accounts import Accounts
from ha_mail_replicator.memory import Memory
from ha_mail_replicator.settings import Settings


def _of_peer(peer: dict[str, Any]) -> str:
    return (("there" if peer["there"] else "AWAY") + f", {peer['waiting']} mailboxes wait"
            + (f", the oldest change for {peer['oldest']:.1f} s" if peer["waiting"] else "") + f"; {peer['copied']} changes copied")


def of_node(state: dict[str, Any]) -> str:
    """What a node copies, to whom, and how far it is."""
    lines = ["no other node answers: this one is cut off"] if state["cut_off"] else []
    lines += [f"{name}: {_of_peer(peer)}" for name, peer in state["peers"].items()]
    for name, peer in state["further"].items():
        lines.append(f"{name}, further copies: {_of_peer(peer)}; {peer['unchecked']} mailboxes are still to be compared")
        lines += [f"{seat}: {name} has mail that the holders have lost; its copy is left alone" for seat in peer["last"]]
    for name, seat in state["seats"].items():
        comparing = "" if seat["copy"] == "the same" else f", {seat['done']} of {seat['of']} mailboxes compared with {seat['peer']}"
        compared = time.strftime("; last compared %F %T", time.localtime(seat["compared"])) if seat["compared"] else ""
        lines.append(f"{name}: {'served here' if seat['serving'] else 'a copy'}, {seat['copy']}{comparing}{compared}")
    lines += [f"{user}: the copies differ in {', '.join(folders)}" for user, folders in state["different"].items()]
    return "\n".join(lines)


def of_user(user: str, accounts: Accounts, settings: Settings, memory: Memory, now: float) -> str:
    """When somebody's mailbox was last the same on both nodes.

    :raises Problem: there is no such account
    """
    seat = accounts.seat_of(user)
    if not seat:
        raise Problem(f"{user}: there is no such account, expected the address of one that can log in.")
    holders = settings.seats[seat]
    last = memory.last(user)
    told = [f"copied to {peer} {now - at:.0f} s ago" for peer, at in last.items()] or ["not copied from here yet"]
    return f"{user}: {seat}, on {' and '.join(holders)}; {'; '.join(told) if settings.node in holders else f'ask on {holders[0]}'}"
