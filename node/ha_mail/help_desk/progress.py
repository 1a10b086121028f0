"""Work on many mailboxes, which says on standard error how far it is."""

import concurrent.futures
import sys
import time
from collections.abc import Iterator, Sequence
from typing import TypeVar

from ha_mail.help_desk import mailbox

Item = TypeVar("Item")

BATCH, WORKERS = 100, 4
REPORT_SECONDS = 10


def counted(items: Sequence[Item], what: str) -> Iterator[Item]:
    """The items, with a line now and then."""
    report_at = time.monotonic() + REPORT_SECONDS
    for done, item in enumerate(items):
        if time.monotonic() > report_at:
            print(f"Finished {done} of {len(items)} {what}.", file=sys.stderr, flush=True)
            report_at = time.monotonic() + REPORT_SECONDS
        yield item


def read_mailboxes(users: Sequence[str], name: str, *values: str) -> tuple[mailbox.Rows, list[str]]:
    """The rows of a doveadm command, and a sentence if some mailboxes could not be read."""
    pool, starts = concurrent.futures.ThreadPoolExecutor(WORKERS), range(0, len(users), BATCH)
    try:
        calls = [pool.submit(mailbox.rows_of_many, users[start : start + BATCH], name, *values) for start in starts]
        results = [call.result() for call in counted(calls, f"batches of {BATCH} mailboxes")]
    finally:
        pool.shutdown(cancel_futures=True)
    errors = [f'Some mailboxes could not be read: {error}. See "ha-mail status".' for _rows, error in results if error]
    return [row for rows, _error in results for row in rows], errors[:1]
