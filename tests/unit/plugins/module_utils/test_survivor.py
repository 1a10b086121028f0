"""When the takeover of mail.ha.recover_quorum counts as done, and what it advises otherwise."""

import json
import types

import pytest

from ansible_collections.mail.ha.plugins.module_utils._operations import survivor


@pytest.fixture(name="cluster")
def fixture_cluster(monkeypatch):
    """The node db5, under a clock that only its pauses move. The key of a stopped leader expires after 30 s."""
    cluster = types.SimpleNamespace(now=0, leader="db4", running=True, strict=False)

    def output(*argv, **_options):
        assert "--candidate=db5" in argv
        cluster.leader, cluster.running = "db5", True
        return ""

    def etcdctl(_get, key, _option):
        if key.endswith("/config"):
            return json.dumps({"synchronous_mode_strict": cluster.strict})
        return cluster.leader if cluster.running or cluster.now < 30 else ""

    def psql(_port, statement):
        if statement == survivor.MARK_RECOVERY and cluster.strict:
            raise survivor.Failure("psql: timed out")
        return "1\n" if cluster.running else ""

    def sleep(seconds):
        cluster.now += seconds

    monkeypatch.setattr(survivor, "time", types.SimpleNamespace(monotonic=lambda: cluster.now, sleep=sleep))
    for function in (output, etcdctl, psql):
        monkeypatch.setattr(survivor, function.__name__, function)
    return cluster


def take_over():
    return survivor.take_over("db5", ["db1", "db2", "db3"], "ha-mail", 5432, 180)


@pytest.mark.parametrize(("running", "result"), [(True, ("db4", False)), (False, ("db5", True))])
def test_another_survivor_counts_as_the_leader_only_if_it_runs(cluster, running, result):
    cluster.running = running
    assert take_over() == result


def test_strict_mode_names_the_way_out(cluster):
    cluster.leader, cluster.strict = "db5", True
    with pytest.raises(survivor.Failure, match="edit-config --force -s synchronous_mode_strict=false"):
        take_over()
