"""account list and show."""

import argparse
import collections
import concurrent.futures
from collections.abc import Callable
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._directory import app_passwords
from ha_mail import Problem
from ha_mail.dovecot import quota_size
from ha_mail.help_desk import cluster, dates, mailbox, progress, sieve_script
from ha_mail.help_desk.commands import credentials
from ha_mail.help_desk.desk import Account, Desk, Outcome, table

RELATIONS = {
    "aliases": """SELECT alias FROM mail.alias_destinations WHERE mail.without_subaddress(destination) = %(address)s
        UNION SELECT address FROM mail.mirrors WHERE destination = %(address)s
        UNION SELECT '*@' || name FROM mail.domains WHERE catch_all = %(address)s""",
    "forwards": "SELECT destination FROM mail.account_forwards WHERE account = %(address)s",
    "send_as": "SELECT sender FROM mail.account_senders WHERE account = %(address)s",
    "members": """SELECT format('%%s (%%s%%s)', member, rights, CASE WHEN send THEN ', sends' END)
        FROM mail.account_members WHERE account = %(address)s""",
    "member_of": """SELECT format('%%s (%%s%%s)', account, rights, CASE WHEN send THEN ', sends' END)
        FROM mail.account_members WHERE member = %(address)s""",
}


def _summary(account: Account) -> dict[str, Any]:
    return {"address": account.address, "state": account.state, "seat": account.seat, "quota": account.quota_bytes}


def _quota(account: Account) -> str:
    return quota_size.text(account.quota_bytes) if account.quota_bytes else "no limit"


def _used(account: Account, used: int | None) -> str:
    if used is None:
        return "unknown"
    return quota_size.text(used) + (f" ({100 * used // account.quota_bytes}%)" if account.quota_bytes else "")


def _used_bytes(row: dict[str, str]) -> int:
    return 1024 * int(row["value"])


def list_accounts(desk: Desk, given: argparse.Namespace) -> Outcome:
    """List accounts with their state, quota and last login."""
    with desk.reading() as cursor:
        accounts = [one for one in desk.accounts(cursor, given.domain) if one.is_locked or not given.locked]
    answers = cluster.ask_all(desk.settings, "last_logins")
    logins: dict[str, float] = {}
    for found in answers.found.values():
        logins |= {name: max(seconds, logins.get(name, 0)) for name, seconds in found.items()}
    quotas, problems = progress.read_mailboxes([one.address for one in accounts if given.usage], "quota get")
    used = {row["username"]: _used_bytes(row) for row in quotas if row["type"] == "STORAGE"}
    rows, listed = [["ADDRESS", "STATE", "SEAT", "QUOTA", *["USED"] * given.usage, "LAST LOGIN"]], []
    for one in accounts:
        login, usage = logins.get(one.mailbox), [_used(one, used.get(one.address))] * given.usage
        rows.append([one.address, one.state, one.seat, _quota(one), *usage, dates.text_of(login) if login else "-"])
        listed.append({**_summary(one), "last_login": login, **({"used": used.get(one.address)} if usage else {})})
    return Outcome(table(rows), {"accounts": listed}, missing=answers.missing, problems=problems)


def _filters(account: Account) -> dict[str, Any]:
    names, active, text = mailbox.scripts(account.user_by_id)
    facts = {"redirects": sieve_script.redirects(text), "out_of_office": sieve_script.replies(text)}
    return {"scripts": names, "active": active, **facts, "text": text.encode(errors="replace").decode()}


def _usage(account: Account) -> int:
    return sum(_used_bytes(row) for row in mailbox.rows(account.address, "quota get") if row["type"] == "STORAGE")


def _stored(cursor: Any, account: Account) -> dict[str, Any]:
    found: dict[str, Any] = {**_summary(account), "from_ldap": account.is_from_ldap}
    for name, query in RELATIONS.items():
        cursor.execute(query, {"address": account.address})
        found[name] = sorted(value for (value,) in cursor.fetchall())
    cursor.execute(
        "SELECT json_build_object('since', extract(epoch FROM since), 'person', person, 'reason', reason) "
        "FROM mail.account_locks WHERE account = %s",
        (account.address,),
    )
    found["lock"] = (cursor.fetchone() or [None])[0]
    return {**found, "app_passwords": app_passwords.listed(cursor, account.address)}


def _screen(account: Account, found: dict[str, Any]) -> list[str]:
    lock, filters = found["lock"], found["filters"]
    sessions = collections.Counter(
        f"{one['protocol']} from {one['client']}" + (f" by {one['member']}" if one["member"] else "")
        for one in found["sessions"]
    )
    fields = {
        "Account": account.address + (" (from LDAP)" if account.is_from_ldap else ""),
        "State": account.state
        + (f" since {dates.text_of(lock['since'])} by {lock['person']}: {lock['reason'] or '-'}" if lock else ""),
        "Seat": account.seat,
        "Quota": f"{_quota(account)}; used: {_used(account, found['used'])}",
        "Last login": dates.text_of(found["last_login"]) if found["last_login"] else "none recorded",
        "Sessions": ", ".join(f"{count} {name}" for name, count in sorted(sessions.items())),
        "Blocked from": ", ".join(found["blocked"]),
        **{name.replace("_", " ").capitalize(): ", ".join(found[name]) for name in RELATIONS},
        "App passwords": ", ".join(f"{one['name']} ({one['created']})" for one in found["app_passwords"]),
        "Filters": "unknown",
    }
    if filters:
        fields |= {
            "Filters": ", ".join(name + " (active)" * (name == filters["active"]) for name in filters["scripts"]),
            "Filter sends to": ", ".join(filters["redirects"]),
            "Out of office": "set" if filters["out_of_office"] else "",
        }
    lines = table([(f"{name}:", value or "-") for name, value in fields.items()])
    script = filters["text"].expandtabs(4).splitlines() if filters else []
    return [*lines, "", "The active script:", *(f"    {line}" for line in script)] if script else lines


def show(desk: Desk, given: argparse.Namespace) -> Outcome:
    """Show quota and usage, last login, sessions, aliases, forwards and filters."""
    with concurrent.futures.ThreadPoolExecutor() as pool, desk.reading() as cursor:
        account = desk.account(cursor, given.address)
        readers: dict[str, Callable[[Account], Any]] = {"used": _usage, "filters": _filters}
        calls = {name: pool.submit(read, account) for name, read in readers.items()}
        request = {"names": credentials.login_names(cursor, account), "mailbox": account.mailbox}
        asked = pool.submit(cluster.ask_all, desk.settings, "activity", address=account.address, **request)
        found, problems = _stored(cursor, account), []
    for name, call in calls.items():
        try:
            found[name] = call.result()
        except Problem as problem:
            found[name] = None
            problems.append(str(problem))
    answers = asked.result()
    found |= {
        "last_login": max((one["last_login"] for one in answers.found.values()), default=0) or None,
        "sessions": [{**one, "node": node} for node, answer in answers.found.items() for one in answer["sessions"]],
        "blocked": sorted({network for one in answers.found.values() for network in one["blocked"]}),
    }
    return Outcome(_screen(account, found), {"account": found}, missing=answers.missing, problems=problems)
