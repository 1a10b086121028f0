"""After the cut-over: adds what has reached the old server since. Nothing in the open mailbox is changed or removed.

A message is new if the old server has its content more often than the mailbox has got it. So neither a move there nor
a deletion here brings a message twice.
"""

from __future__ import annotations

from collections.abc import Callable

from ha_mail.importer.stage import Stage
from ha_mail.transfer import store, transfer

BATCH = 100
_DUE = """
SELECT content, coalesce(d.count, 0), count(*) FROM messages LEFT JOIN delivered d USING (content)
GROUP BY content HAVING count(*) > coalesce(d.count, 0)"""
_COPIES = "SELECT f.name, uid, guid, flags, received FROM messages JOIN folders f ON f.id = folder WHERE content = ?"


def begin(stage: Stage) -> None:
    """Record that the mailbox has all that is staged."""
    stage.database.execute("INSERT OR REPLACE INTO delivered SELECT content, count(*) FROM messages GROUP BY content")
    stage.set_fact("complete", "yes")


def has_begun(stage: Stage) -> bool:
    """From then on the mailbox may be open, and is never mirrored again."""
    return bool(stage.fact("complete"))


def deliver(stage: Stage, live: store.Live, confirm: Callable[[], None]) -> int:
    """Returns how many messages were added.

    :param confirm: returns when the replica has them
    """
    added, subscribed = 0, {folder.name: folder.subscribed for folder in stage.folders()}
    stage.database.execute("DROP TABLE IF EXISTS temp.due")
    stage.database.execute(f"CREATE TEMP TABLE due AS {_DUE}")
    for offset in range(0, stage.database.execute("SELECT count(*) FROM due").fetchone()[0], BATCH):
        due = stage.database.execute("SELECT * FROM due WHERE rowid > ? LIMIT ?", (offset, BATCH)).fetchall()
        messages: dict[str, tuple[str, int, str, str, int]] = {}
        for content, before, now in due:
            # Only those that were fetched since the last run have a file.
            copies = [row for row in stage.database.execute(_COPIES, (content,)) if stage.path(row[2]).exists()]
            # The GUID does not depend on the folder, in case a run is killed and the message is moved before the next.
            messages |= {
                stage.guid(content, number): row
                for number, row in zip(range(before, now), sorted(copies)[before - now :], strict=True)
            }
        transfer.create_folders(live, {row[0] for row in messages.values()}, subscribed.__getitem__)
        guids = {one.name: one.guid for one in live.folders()}
        alternatives = [word for guid in messages for word in ("OR", "guid", guid)][1:]
        present = {guid for (guid,) in live.runner.rows(1, "fetch", "guid", "(", *alternatives, ")")}
        for guid, (folder, _uid, staged, flags, received) in sorted(messages.items(), key=lambda item: item[1]):
            if guid not in present:
                options = ["-m", folder, "-g", guid, "-r", str(received)]
                list(live.runner.values("save", options=options, text=stage.path(staged).read_bytes()))
                if flags:
                    live.runner.rows(0, "flags add", flags, *live.within(guids[folder]), "guid", guid)
                added += 1
        confirm()
        stage.database.executemany("INSERT OR REPLACE INTO delivered VALUES (?, ?)", ((one[0], one[2]) for one in due))
        stage.database.commit()
    stage.drop_files()
    return added
