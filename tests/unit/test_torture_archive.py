"""The verdict of `make torture` on the archive."""

import pytest

from tests.torture import archive

COPY = {"token": "user1-1", "intact": True, "envelope": {"accounts": {"a@b": "b/a"}, "login": ""}}


@pytest.mark.parametrize(
    ("outcome", "copies", "passes"),
    [
        ("ok", [COPY], True),
        ("unknown", [], True),
        ("unknown", [COPY], True),
        ("ok", [], False),
        ("ok", [COPY, COPY], False),
        ("refused", [COPY, COPY], False),
        ("ok", [COPY | {"intact": False}], False),
        ("ok", [COPY | {"envelope": {"accounts": {}, "login": ""}}], False),
        ("ok", [COPY | {"envelope": {"accounts": {"a@b": "b/a"}, "login": "a@b"}}], False),
    ],
)
def test_an_accepted_message_is_there_once(outcome, copies, passes):
    history = [{"op": "deliver", "outcome": outcome, "submission": False, "messages": [{"token": "user1-1"}]}]
    assert (not archive.judge(history, copies)[1]) is passes
