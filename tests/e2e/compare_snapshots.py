"""Compare two outputs of outside/mailbox_snapshot.py: compare_snapshots.py BEFORE AFTER"""

import json
import pathlib
import sys

# Versions that keep deleted mail add this folder to every mailbox.
ADDED_BY_UPGRADE = "Recently deleted"


def differences(before, after, place=""):
    if isinstance(before, dict) and isinstance(after, dict):
        for key in sorted(before | after):
            yield from differences(before.get(key), after.get(key), f"{place} {key}")
    elif before != after:
        yield f"{place.strip()}: found {json.dumps(after)}, expected {json.dumps(before)}"


def without_added_folder(before, after):
    added = after["folders"].get(ADDED_BY_UPGRADE)
    if ADDED_BY_UPGRADE in before["folders"] or not added or added["messages"]:
        return after
    return after | {
        "folders": {name: folder for name, folder in after["folders"].items() if name != ADDED_BY_UPGRADE},
        "subscribed": [name for name in after["subscribed"] if name != ADDED_BY_UPGRADE],
    }


def compare(before, after):
    """One line for each difference."""
    if not before:
        return ["found no account in the first snapshot, expected those of the lab"]
    return list(
        differences(
            before,
            {
                address: without_added_folder(before[address], account) if address in before else account
                for address, account in after.items()
            },
        )
    )


if __name__ == "__main__":
    found = compare(*(json.loads(pathlib.Path(name).read_text(encoding="utf-8")) for name in sys.argv[1:]))
    sys.exit("\n".join(found) or None)
