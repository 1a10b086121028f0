"""Turns layers of records into zone files, which knot signs and serves."""

import fcntl
import json
import subprocess
from collections.abc import Callable, Iterable
from typing import Any

import dns.name
import dns.zone

from . import settings

Record = tuple[str, str, str]  # name, type, and value in zone file syntax
RecordSets = dict[str, list[str]]  # values by "name. TYPE"
State = dict[str, Any]  # RecordSets for each of LAYERS, and a list of names under "failing"

TTL_SECONDS = 5
# A record set hides that of the same name and type in an earlier layer.
LAYERS = ("mirrors", "lab", "site", "tests")
CHILD_ZONES = (f"{settings.INSECURE_ZONE}.", f"{settings.BOGUS_ZONE}.")
STATE_FILE = settings.STATE / "dns.json"


def absolute(name: str) -> str:
    return dns.name.from_text(name).canonicalize().to_text()


def key(name: str, record_type: str) -> str:
    return f"{absolute(name)} {record_type.upper()}"


def record_sets(records: Iterable[Record]) -> RecordSets:
    sets: RecordSets = {}
    for name, record_type, value in records:
        sets.setdefault(key(name, record_type), []).append(value)
    return sets


def site_layer(records: list[dict[str, str]]) -> RecordSets:
    return record_sets((record["name"], record["type"], record["value"]) for record in records)


def load() -> State:
    return json.loads(STATE_FILE.read_text()) if STATE_FILE.exists() else {}


def merged(state: State) -> RecordSets:
    return {owner: values for layer in LAYERS for owner, values in state[layer].items()}


def _zone_files(state: State) -> dict[str, str]:
    lines = {
        zone: [f"{zone} SOA ns.test. hostmaster.test. 1 3600 600 86400 {TTL_SECONDS}", f"{zone} NS ns.test."]
        for zone in (".", *CHILD_ZONES)
    }
    lines["."] += [f"{zone} NS ns.test." for zone in CHILD_ZONES]
    lines["."].append(f"{settings.BOGUS_ZONE}. DS 1 13 2 {'0' * 64}")  # matches none of that zone's keys
    for owner, values in merged(state).items():
        zone = next((child for child in CHILD_ZONES if f".{owner.split()[0]}".endswith(f".{child}")), ".")
        lines[zone] += [f"{owner} {value}" for value in values]
    files = {}
    for zone, records in lines.items():
        # Parsed here, so that a bad record raises an error before any file is written.
        text = "\n".join([f"$TTL {TTL_SECONDS}", "$ORIGIN .", *records, ""])
        files[f"{zone.rstrip('.') or 'root'}.zone"] = dns.zone.from_text(text, zone, relativize=False).to_text(
            relativize=False
        )
    return files


def write(state: State) -> None:
    files = _zone_files(state)
    # knot answers SERVFAIL for a zone that has no file.
    files["failing.conf"] = "zone:\n" + "".join(f"  - domain: {name}\n" for name in state["failing"])
    for name, content in files.items():
        (settings.STATE / name).write_text(content)
    temporary = STATE_FILE.with_suffix(".new")
    temporary.write_text(json.dumps(state))
    temporary.replace(STATE_FILE)


def reload() -> None:
    """Returns when port 53 answers with the new records."""
    for command in (
        ["knotc", "reload"],
        ["knotc", "--blocking", "zone-reload", ".", *CHILD_ZONES],
        ["unbound-control", "flush_zone", "."],
    ):
        subprocess.run(command, check=True, stdout=2)


def change(edit: Callable[[State], object]) -> None:
    with open(settings.STATE / "dns.lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        state = load()
        edit(state)
        write(state)
        reload()
