"""The torture test can judge mail with a past."""

import random

from tests.torture import archive, messages, past

RECEIVED = b"Received: from x\r\n\tby mail1 (Postfix) with ESMTP id 4Q; date\r\n"


def test_each_derived_message_has_its_own_token_and_a_known_body():
    rng, pool = random.Random(1), [RECEIVED + messages.compose("u-1")]
    for serial in range(2, 300):
        kind, original = rng.choice(past.KINDS), rng.choice(pool)
        message = past.derive(kind, original, f"u-{serial}", "a@b.test")
        assert messages.token_in(message).partition("_")[0] == f"u-{serial}"
        assert messages.is_intact(message)
        assert (RECEIVED in message.partition(b"\r\n\r\n")[0]) is (kind not in ("same-id", "no-id"))
        pool += filter(past.is_usable, [RECEIVED + message])


def test_the_archive_needs_a_copy_for_each_250():
    history = [{"op": "deliver", "outcome": "ok", "submission": False, "messages": [{"token": "u-1"}]}] * 2
    copy = {"token": "u-1", "intact": True, "envelope": {"accounts": ["u"], "login": ""}}
    assert [bool(archive.judge(history, [copy] * count)[1]) for count in (1, 2, 3)] == [True, False, True]
