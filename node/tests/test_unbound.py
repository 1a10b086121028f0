"""The handling of resolv.conf, and the decisions of Unbound's watchdog."""

import pytest

from ha_mail.internet.unbound import resolv_conf, watchdog

SITE = "search nodes.test\noptions rotate trust-ad\nnameserver 192.0.2.53\n"


@pytest.fixture(name="path")
def fixture_path(tmp_path):
    (tmp_path / "resolv.conf").write_text(SITE)
    return tmp_path / "resolv.conf"


def test_no_remote_server_stays_and_the_original_returns(path):
    assert [resolv_conf.claim(str(path)) for _ in range(2)] == [True, False]
    path.write_text(path.read_text() + "nameserver 192.0.2.54\n")
    assert resolv_conf.claim(str(path))
    assert "192.0.2" not in path.read_text()
    assert "search nodes.test\n" in path.read_text()
    assert resolv_conf.release(str(path))
    assert path.read_text() == SITE


def test_a_link_returns_and_its_target_is_untouched(path):
    target = path.rename(path.with_name("stub"))
    path.symlink_to("stub")
    resolv_conf.claim(str(path))
    assert target.read_text() == SITE
    resolv_conf.release(str(path))
    assert path.resolve() == target


@pytest.mark.parametrize("noticed", [True, False])
def test_the_latest_version_of_another_program_returns(path, noticed):
    resolv_conf.claim(str(path))
    path.write_text("nameserver 192.0.2.54\n")
    if noticed:
        resolv_conf.claim(str(path))
    resolv_conf.release(str(path))
    assert path.read_text() == "nameserver 192.0.2.54\n"


def test_unbound_is_still_needed_without_former_name_servers(path):
    path.unlink()
    resolv_conf.claim(str(path))
    assert not resolv_conf.release(str(path))


@pytest.mark.parametrize(
    ("answers", "states", "killed"),
    [
        ([True], [], False),
        ([False] * 3, ["active running 1"] * 2, True),
        ([False, False, True], ["active running 1"] * 2, False),
        ([False] * 3, ["active running 1", "active running 2"], False),
        ([False] * 3, ["activating running 1"] * 2, False),
        ([False] * 3, ["active frozen 1"] * 2, False),
    ],
)
def test_only_a_run_that_stays_silent_is_killed(monkeypatch, answers, states, killed):
    verbs, answers, states = [], iter(answers), iter(states)

    def systemctl(_program, verb, *_arguments):
        verbs.append(verb)
        return (
            "ActiveState={}\nFreezerState={}\nInvocationID={}".format(*next(states).split()) if verb == "show" else ""
        )

    monkeypatch.setattr(watchdog.probe, "answers", lambda _: next(answers))
    monkeypatch.setattr(watchdog.commands, "output", systemctl)
    watchdog.restart_if_hung()
    assert ("kill" in verbs) == killed
