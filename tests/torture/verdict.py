"""Compares the model with what clients saw during a run, and with the final views of clients and copies. Pure."""

import collections
import dataclasses
import json
from collections.abc import Iterator

from . import moves
from .exceptions import Exceptions, Record
from .messages import STANDARD_FOLDERS, owner_of
from .model import Instances, Model

RECOVERY, READS, UIDS = "the run completed and the cluster recovered", "reads during the run", "UIDs"
FLAPPING = "no seat flapped"
# These judge the past, so no later view can make them pass.
RUN_CHECKS = (RECOVERY, FLAPPING, READS, UIDS)


@dataclasses.dataclass(frozen=True)
class Finding:
    """One difference. `subject` is the token, folder or script whose history explains it."""

    kind: str
    subject: str
    text: str


@dataclasses.dataclass
class Check:
    """What counts as passed or failed in the last line."""

    name: str
    findings: list[Finding]
    owner: str = ""


def compare_folder(model: Model, owner: str, folder: str, found: list[Record], complete: bool) -> Iterator[Finding]:
    """Judge the messages of one folder; absent ones count only if `found` is `complete`."""
    expected = model.folder(folder)
    counts = collections.Counter(message["token"] for message in found)
    for token, count in counts.items():
        instances = expected.get(token, Instances())
        if owner_of(token) != owner:
            yield Finding("foreign", token, f"{folder!r} has {token or 'a message that no user sent'}")
        elif count > instances.most:
            kind = "doubled" if instances.most else "revived" if instances.removed else "unexpected"
            yield Finding(kind, token, f"{folder!r} has {token} {count} times, expected at most {instances.most}")
    for token, instances in expected.items() if complete else ():
        if counts[token] < instances.least:
            yield Finding("lost", token, f"{folder!r} has {token} {counts[token]} times, expected {instances.least}")
    for message in found:
        token, instances = message["token"], expected.get(message["token"], Instances())
        if token and not message.get("intact", True):
            yield Finding("damaged", token, f"{token} in {folder!r} is not what was stored")
        if "flags" in message and instances.most and instances.flags and tuple(message["flags"]) not in instances.flags:
            yield Finding(
                "flags",
                token,
                f"{token} in {folder!r} has {message['flags']}, expected one of {sorted(instances.flags)}",
            )


def compare_view(model: Model, owner: str, view: Record) -> Iterator[Finding]:
    """Judge a whole mailbox, as a client or a copy has it."""
    if "error" in view:
        yield Finding("unreadable", "", view["error"])
        return
    by_first_name: dict[str, list[Record]] = collections.defaultdict(list)
    for name, found in view["folders"].items():
        by_first_name[model.first_name.get(name, name)] += found
    lost = set()
    for name in sorted({*by_first_name, *model.folders}):
        for finding in compare_folder(model, owner, name, by_first_name[name], complete=True):
            lost |= {finding.subject} if finding.kind == "lost" else set()
            yield finding
    counts = collections.Counter(message["token"] for found in by_first_name.values() for message in found)
    for token, least in model.least_anywhere.items():
        if counts[token] < least and token not in lost:
            yield Finding("lost", token, f"all folders together have {token} {counts[token]} times, expected {least}")
    if not view.get("messages_only"):
        settings = settings_of(view)
        for kind, name in sorted({*settings, *model.settings}):
            value, possible = settings.get((kind, name)), model.settings[kind, name]
            if value not in possible and name not in STANDARD_FOLDERS:
                yield Finding(kind, name, f"{name!r}: found {value!r}, expected one of {sorted(possible, key=str)}")


def settings_of(view: Record) -> dict[tuple[str, str], object]:
    """A view's folders, subscriptions and scripts, as the model has them. Standard folders are made on demand."""
    return {
        **{("folder", name): True for name in view["folders"] if name not in STANDARD_FOLDERS},
        **{("subscription", name): True for name in view["subscribed"] if name not in STANDARD_FOLDERS},
        **{("script", name): text for name, text in view["scripts"].items()},
        ("active", ""): view["active"],
    }


def compare_views(views: dict[str, Record]) -> Iterator[Finding]:
    """Where the model allows either outcome, all copies still have to agree with the first view on one."""
    readable = [(name, view) for name, view in views.items() if "error" not in view]
    for name, view in readable[1:]:
        first_name, first = readable[0]
        ours, theirs = (
            {
                (folder, message["uid"], message["token"]): message.get("flags")
                for folder, found in each["folders"].items()
                for message in found
            }
            for each in (first, view)
        )
        for key in sorted(ours.keys() | theirs.keys()):
            where = f"{key[2]} (UID {key[1]} of {key[0]!r})"
            if key not in ours or key not in theirs:
                has, lacks = (first_name, name) if key in ours else (name, first_name)
                yield Finding("differs", key[2], f"{where} is in {has}, not in {lacks}")
            elif None not in (ours[key], theirs[key]) and ours[key] != theirs[key]:
                yield Finding("differs", key[2], f"{where} has {ours[key]} in {first_name}, {theirs[key]} in {name}")
        if not view.get("messages_only"):
            for (kind, subject), _value in sorted(settings_of(first).items() ^ settings_of(view).items(), key=str):
                yield Finding("differs", subject, f"{kind} {subject!r} is not the same in {first_name} and in {name}")


def reused_uids(history: list[Record], client_view: Record) -> Iterator[Finding]:
    """Every UID and POP3 UIDL that a client was ever told has to name one message. No fault excuses this."""
    told = [(name, message) for name, found in client_view.get("folders", {}).items() for message in found]
    for operation in history:
        told += [(operation.get("folder"), message) for message in operation.get("messages", [])]
        told += [(operation["to"], message) for message in operation.get("assigned", [])]
    tokens = collections.defaultdict(set)
    for folder, message in told:
        if message["token"] and "uid" in message:
            tokens[f"UID {message['uid']} of {folder!r} (UIDVALIDITY {message['uidvalidity']})"].add(message["token"])
        elif message["token"] and "uidl" in message:
            tokens[f"UIDL {message['uidl']}"].add(message["token"])
    for uid, named in tokens.items():
        if len(named) > 1:
            yield Finding("uid-reused", min(named), f"{uid} named {' and '.join(sorted(named))}")


def compare_read(model: Model, operation: Record) -> Iterator[Finding]:
    """Judge what a client read during the run. Under a fault it may be stale, but shows only what was stored."""
    owner, folder, found = operation["owner"], operation["folder"], operation["messages"]
    if not model.exceptions.is_calm(operation) or model.exceptions.reads_damaged_index(operation):
        counts, expected = collections.Counter(message["token"] for message in found), model.folder(folder)
        impossible = [
            message
            for message in found
            if message["token"]
            and (
                counts[message["token"]] > expected.get(message["token"], Instances()).ever_added
                or not message.get("intact", True)
            )
        ]
        yield from compare_folder(model, owner, folder, impossible, complete=False)
        return
    first_name = model.first_name.get(folder, folder)
    # The model does not know under which name a message is if its folder may have several.
    other_names = [
        name
        for name, first in model.first_name.items()
        if first == first_name and name != folder and (name == "INBOX" or True in model.settings["folder", name])
    ]
    complete = operation["op"] == "read" and not other_names and (folder == "INBOX" or first_name != "INBOX")
    for finding in compare_folder(model, owner, folder, found, complete):
        # Delivered mail may still be in a queue.
        if not (finding.kind == "lost" and first_name == "INBOX" and finding.subject in model.delivered):
            yield finding


def judge_user(owner: str, history: list[Record], views: dict[str, Record], exceptions: Exceptions) -> list[Check]:
    """All checks of one user."""
    model = Model(exceptions)
    seen: dict[tuple[str, str], Finding] = {}
    # A delivery can be seen from the moment it begins, and a read can show whatever happened until it ends.
    for operation in sorted(history, key=lambda record: record["begin" if record["op"] == "deliver" else "end"]):
        model.apply(operation)
        findings = []
        if operation["op"] in ("read", "pop3-read") and operation["outcome"] == "ok":
            findings = list(compare_read(model, operation))
        elif (
            operation["outcome"] == "refused"
            and operation["op"] != "deliver"
            and exceptions.is_faultless(operation)
            and not operation.get("selected_before_rename")
        ):
            findings = [Finding("refused", operation.get("folder", ""), f"{operation['op']}: {operation['error']}")]
        for finding in findings:
            timed = dataclasses.replace(finding, text=f"{finding.text} (read at {operation['end']:.3f})")
            seen.setdefault((finding.kind, finding.subject), timed)
    if not model.least_anywhere:
        seen["idle", ""] = Finding("idle", "", "the user stored no message, so the run proves nothing")
    checks = {
        READS: list(seen.values()),
        UIDS: list(reused_uids(history, views.get("client", {}))),
        **{name: list(compare_view(model, owner, view)) for name, view in views.items()},
        "copies agree": list(compare_views(views)),
    }
    return [Check(f"{owner}: {name}", findings, owner) for name, findings in checks.items()]


def judge(history: list[Record], views: dict[str, dict[str, Record]], events: list[Record]) -> list[Check]:
    """All checks of a run. `views` has, for each user, the views by name: client, files on NODE, index on NODE."""
    exceptions = Exceptions(events)
    problems = [Finding("recovery", "", event["text"]) for event in events if event["event"] == "problem"]
    problems += [
        Finding("recovery", "", f"the mailbox of {owner} was not read")
        for owner in sorted({record["owner"] for record in history} - views.keys())
    ]
    checks = [
        Check(RECOVERY, problems),
        Check(FLAPPING, [Finding("flapping", "", text) for text in moves.flapping(events)]),
    ]
    for owner, user_views in views.items():
        checks += judge_user(owner, [record for record in history if record["owner"] == owner], user_views, exceptions)
    return checks


def history_of(subject: str, owner: str, history: list[Record]) -> list[Record]:
    """The records that concern a message, folder or script; of the reads only those that show a change."""
    needle, records = json.dumps(subject), []
    shown: dict[tuple[str, str], list[Record]] = {}
    for record in sorted(history, key=lambda record: record["begin"]):
        mine = [message for message in record.get("messages", []) if message["token"] == subject]
        if record["op"] == "read":
            place = (record["owner"], record["folder"])
            if record["outcome"] == "ok" and shown.get(place, []) != mine:
                shown[place] = mine
                records.append(record | {"messages": mine})
        elif mine:
            assigned = [message for message in record.get("assigned", []) if message["token"] == subject]
            records.append(record | {"messages": mine, "assigned": assigned})
        elif record["owner"] == owner and record["op"] in ("rename", "create", "delete", "subscribe", "sieve"):
            renamed_with = any(
                (owner, name) in shown or name == earlier.get("to")
                for name in record.get("names", {})
                for earlier in records
            )
            if renamed_with or needle in json.dumps(record):
                records.append({key: value for key, value in record.items() if key != "messages"})
    return records
