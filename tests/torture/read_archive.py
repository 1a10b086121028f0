"""On the archive's host: prints the torture messages among the records after an entry, from the files alone."""

import gzip
import json
import pathlib
import sys

from . import messages


def main(root: str, since: str) -> None:
    """Prints [{token, intact, envelope}]."""
    found = []
    for manifest in sorted(pathlib.Path(root).glob("manifest/*.jsonl")):
        for entry in map(json.loads, manifest.read_bytes().splitlines()):
            path = pathlib.Path(root, "records", manifest.stem, f"{entry['number']:010}.gz")
            if entry["type"] == "message" and entry["time"] >= float(since) and path.exists():
                envelope, _newline, raw = gzip.decompress(path.read_bytes()).partition(b"\n")
                if token := messages.token_in(raw):
                    found.append({"token": token, "intact": messages.is_intact(raw), "envelope": json.loads(envelope)})
    print(json.dumps(found))


if __name__ == "__main__":
    main(*sys.argv[1:])
