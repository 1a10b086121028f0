"""login-guard defers IMAP logins while Dovecot's auth workers are behind."""

import collections
import json
import random

import pytest

from ha_mail.dovecot.login_guard import admission, service

LATE = admission.MAX_WAIT_SECONDS + 0.1


def behind():
    """At the time LATE; the last login was admitted just before."""
    state = admission.Admission()
    for number in range(admission.MIN_WAITING):
        assert state.admit(f"old {number}", True, number / 1000)
    assert state.admit("recent", False, LATE - 0.05)
    return state


def test_a_login_that_was_admitted_or_cannot_be_deferred_goes_on():
    state = behind()
    assert not state.admit("new", True, LATE)
    assert state.admit("old 0", True, LATE)
    assert state.admit("new", False, LATE)


def test_a_probe_login_clears_those_of_clients_that_have_left():
    state = behind()
    assert state.admit("probe", True, LATE + admission.PROBE_SECONDS)
    assert not state.admit("next", True, LATE + admission.PROBE_SECONDS)
    state.finish("probe", True)
    assert state.admit("next", True, LATE + admission.PROBE_SECONDS)


def test_a_burst_is_limited():
    state = admission.Admission()
    assert sum(state.admit(str(number), True, 0) for number in range(1000)) == admission.MAX_WAITING


def test_logins_without_a_result_are_forgotten():
    state = admission.Admission()
    for second in range(10 * admission.FORGET_SECONDS):
        state.admit(str(second), False, second)
    assert (len(state._admitted), len(state._waiting)) == (admission.FORGET_SECONDS, admission.GIVEN_UP_SECONDS)


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize(("load", "least_share"), [(0.5, 1), (3, 0.25)])
def test_the_queue_stays_shorter_than_the_proxy_timeout(seed, load, least_share):
    """Random arrivals at `load` times the capacity of the workers, and some that the cache answers at once."""
    capacity, chance, state = 40, random.Random(seed), admission.Admission()
    queue, now, free_at, waits, arrivals = collections.deque(), 0.0, 0.0, [], round(120 * capacity * load)
    for number in range(arrivals):
        now += chance.expovariate(capacity * load)
        while queue and queue[0][0] <= now:
            state.finish(queue.popleft()[1], True)
        if number % 10 == 0 and state.admit(f"cached {number}", True, now):
            state.finish(f"cached {number}", False)
        if state.admit(str(number), True, now):
            free_at = max(now, free_at) + 1 / capacity
            queue.append((free_at, str(number)))
            waits.append(free_at - now)
    assert max(waits) < 8
    assert len(waits) >= least_share * arrivals


@pytest.mark.parametrize(("protocol", "status"), [("imap", -1), ("smtp", 0), ("pop3", 0)])
def test_only_imap_is_deferred_and_that_is_no_wrong_password(protocol, status):
    guard = service.Guard()

    def ask(command, session, **others):
        request = {"login": "anna@x.test", "remote": "192.0.2.7", "protocol": protocol, "session": session, **others}
        return service.answer(guard, service.Peers(guard, b"key", []), command, json.dumps(request).encode())

    for number in range(admission.MAX_WAITING):
        assert ask("allow", str(number)) == {"status": 0}
    answer = ask("allow", "one more")
    assert (answer["status"], answer.get("msg", "[UNAVAILABLE]")[:13]) == (status, "[UNAVAILABLE]")
    ask("report", "one more", success=False, policy_reject=True)
    assert not guard.tried
    ask("report", "0", success=True)
    assert ask("allow", "the next") == {"status": 0}
