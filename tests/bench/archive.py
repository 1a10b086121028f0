"""The archive at scale: intake from real journals over TLS, searches, the nightly check, and peak memory.

    python3 tests/bench/archive.py DIRECTORY 100000 1000000

It grows one archive to each size, and needs 3 GB of disk for these. Run it with the Python of Debian 13, whose
SQLite the archive uses there; it needs python3-cryptography and rsync. Producing the messages is not timed.
All messages of the first size take the measured way, and the last 30,000 of each other size. Those in between repeat
the first 10,000 under new keys and dates, as hard links, which takes a fraction of the time.
"""

import dataclasses
import itertools
import json
import multiprocessing
import os
import pathlib
import pickle
import random
import resource
import subprocess
import sys
import time
from unittest import mock

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "node"), str(ROOT / "collections"), str(ROOT / "node/tests")]

from ha_mail.archive import chain, check, cli, feed, records, second_copy, store, text  # noqa: E402

ROUND = 10_000
SEARCHES = {
    "a person": {"address": "user7@a.test"},
    "a month": {"since": "2020-03-01", "before": "2020-04-01"},
    "a Message-ID": {"message_id": "<77@foreign.test>"},
    "a subject": {"subject": "w900"},
    "the commonest word": {"words": "w0"},
    "a phrase of the commonest words": {"words": '"w0 w1 w0 w2 w1 w0"'},
    "a prefix of 1,111 words": {"words": "w12*"},
    "all at once": {"address": "user7@a.test", "words": "w0 w3", "since": "2020-01-05", "before": "2020-11-20"},
}


def arrival(number: int) -> int:
    return 1_577_836_800 + number * 200


def produce(folder: pathlib.Path, start: int, count: int) -> None:
    """Messages of 40 to 400 words out of 50,000 by Zipf's law; one in fifty has an attachment of 100 kB."""
    from archive_site import queue_file  # noqa: PLC0415 - not in the measured processes

    draw, words = random.Random(start), [f"w{rank}" for rank in range(50_000)]
    pool = draw.choices(words, cum_weights=list(itertools.accumulate(1 / n for n in range(1, 50_001))), k=200_000)
    lines = [" ".join(pool[place : place + 10]) for place in range(0, len(pool), 10)]
    for number in range(start, start + count):
        body = f"--b\r\n\r\n{number}\r\n" + "\r\n".join(draw.choices(lines, k=draw.randint(4, 40)))
        if number % 50 == 0:
            body += "\r\n--b\r\nContent-Type: application/pdf\r\n\r\n" + draw.randbytes(50_000).hex("\n", 38)
        head = f"From: s{number % 5000}@foreign.test\r\nSubject: {draw.choice(lines)}\r\n"
        head += f"Message-ID: <{number}@foreign.test>\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"
        content = (head + body + "\r\n--b--\r\n").replace("\r\n", "\n").replace("\n", "\r\n").encode()
        recipients = [f"user{draw.randrange(1000)}@a.test"]
        path = folder / f"ID{number:010}"
        path.write_bytes(queue_file(content, recipients=recipients, arrived=arrival(number)))
        os.utime(path, (1, 1))


def pad(settings, start: int, end: int) -> None:
    with store.session(settings) as session:
        pool = []
        for row in session.index.rows(0, ROUND):
            line, message = records.read(settings.root, row.number, row.file)
            stored, content_hash = records.verified(settings.root, row.number, row.file), chain.digest(line + message)
            pool.append(
                records.Prepared(
                    "message", "", json.loads(line), stored, content_hash, len(message), text.extract(message)
                )
            )
        with mock.patch.object(records, "write", lambda root, files: link_twins(settings, files, twins)):
            twins = {
                id(one.compressed): row.number for one, row in zip(pool, session.index.rows(0, ROUND), strict=True)
            }
            for first in range(start, end, 2000):
                batch = ((number, pool[number % ROUND]) for number in range(first, first + 2000))
                session.append(
                    [
                        dataclasses.replace(one, key=f"pad/{number}", data=one.data | {"time": arrival(number)})
                        for number, one in batch
                    ]
                )
        position = session.end
    with second_copy.opened(settings) as mirror:
        mirror.send_manifest(mirror.position(), position)
        mirror.send_position(position)
    os.sync()


def link_twins(settings, files: dict[int, bytes], twins: dict[int, int]) -> None:
    for root in map(str, (settings.root, settings.second_copy)):
        for segment in set(map(chain.segment_of, files)):
            os.makedirs(f"{root}/records/{segment}", exist_ok=True)
        for number, content in files.items():
            os.link(f"{root}/{records.path_of(twins[id(content)])}", f"{root}/{records.path_of(number)}")


def work(job: str, folder: pathlib.Path, argument: str) -> None:
    """In a process of its own, for its peak memory."""
    settings, began = pickle.loads((folder / "settings").read_bytes()), time.monotonic()
    if job == "intake":
        source, puller = feed.Source(settings, settings.sources[0]), feed.Feed(settings)
        for _sweep in ("store", "confirm"):
            while puller.pull(source):
                pass
            second_copy.push(settings)
        assert not source.listing()
    elif job == "check":
        assert not check.Check(settings, int(argument)).run().problems
    else:
        options = [f"--{name.replace('_', '-')}={value}" for name, value in SEARCHES[argument].items()]
        outcome = cli.execute(settings, cli.parser().parse_args(["search", "--reason=bench", *options]))
        assert not outcome.problems, outcome.problems
    with open("/proc/self/status", encoding="ascii") as status:
        own = next(int(line.split()[1]) for line in status if line.startswith("VmHWM"))
    peak = max(own, resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)
    print(json.dumps([time.monotonic() - began, peak / 1000]))


def measure(job: str, folder: pathlib.Path, argument: str = "") -> tuple[float, float]:
    """Seconds, and MB."""
    seconds, megabytes = json.loads(subprocess.check_output([sys.executable, __file__, job, folder, argument]))
    return seconds, megabytes


def main(folder: pathlib.Path, sizes: list[int]) -> None:
    from archive_site import Site  # noqa: PLC0415

    folder.mkdir()
    site, count = Site(folder), 0
    site.event("directory", mailboxes={f"a.test/user{n}": f"user{n}@a.test" for n in range(1000)})
    site.start_journals()
    (folder / "settings").write_bytes(pickle.dumps(site.settings))
    spool = folder / f"mail1/archive/mail1.{'0' * 16}"
    spool.mkdir(parents=True)
    for size in sizes:
        rounds = []
        if count and size - count > 3 * ROUND:
            apart = multiprocessing.get_context("spawn").Process(
                target=pad, args=(site.settings, count, size - 3 * ROUND)
            )
            apart.start()
            apart.join()
            assert not apart.exitcode
            count = size - 3 * ROUND
        for start in range(count, size, ROUND):
            produce(spool, start, ROUND)
            rounds.append(measure("intake", folder))
            print(f"{start + ROUND}: {ROUND / rounds[-1][0]:.0f} a second", file=sys.stderr, flush=True)
        count, rates = size, [ROUND / seconds for seconds, _megabytes in rounds]
        mean = ROUND * len(rounds) / sum(seconds for seconds, _megabytes in rounds)
        print(f"{size}: intake {mean:.0f} a second, at least {min(rates):.0f}; {max(one[1] for one in rounds):.0f} MB")
        for name in SEARCHES:
            print("  search for {}: {:.2f} s, {:.0f} MB".format(name, *measure("search", folder, name)))
        print("  nightly check: {:.0f} s, {:.0f} MB".format(*measure("check", folder, "30")))
        print(subprocess.check_output(["du", "-sm", *site.root.glob("*")], text=True), flush=True)


if __name__ == "__main__":
    if sys.argv[1:2] in (["intake"], ["search"], ["check"]):
        work(sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3])
    elif sys.argv[2:]:
        main(pathlib.Path(sys.argv[1]), [int(size) for size in sys.argv[2:]])
    else:
        sys.exit(__doc__)
