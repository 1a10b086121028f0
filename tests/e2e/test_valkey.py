"""What the spam filter has learnt survives failures of Valkey's daemons and disks.

Runs on the control host of a lab (LAB) with three mail servers and mail_internet.
"""

import concurrent.futures
import contextlib
import uuid

import pytest

from tests.support.lab.backups import restore, save
from tests.support.nodes import on
from tests.support.waiting import wait_for_value

NODES = ["mail1", "mail2", "mail3"]
PROGRAM = "/usr/local/lib/ha-mail/valkey-node"
UNITS = "ha-mail-valkey ha-mail-valkey-sentinel ha-mail-valkey-proxy ha-mail-valkey-agent"
CRASH = f"systemctl kill --signal=KILL {UNITS}; systemctl stop {UNITS}"
START = f"systemctl start {UNITS}"
WIPE = "rm -rf /var/lib/ha-mail-valkey /var/lib/ha-mail-valkey-sentinel"
LOGIN = """export REDISCLI_AUTH=$(sed -n 's/^primaryauth "\\(.*\\)"/\\1/p' /etc/ha-mail/valkey.conf)"""
WRITE, READ = (f"timeout 2 valkey-cli -p {port}" for port in (6380, 6381))


def shell(node, script):
    return on(node, "bash", "-c", f"{LOGIN}; {script}", timeout=600, check=False).strip()


def everywhere(script, nodes=NODES):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(lambda node: shell(node, script), nodes))


def expect(output, script, nodes=NODES):
    wait_for_value(
        lambda: everywhere(script, nodes),
        lambda found: set(found) == {output},
        120,
        lambda found: f"{script}: {found}",
        interval=0.5,
    )


def expect_status(word, nodes=NODES):
    expect(word, "cut -d: -f1 /run/ha-mail-valkey-agent/status", nodes)


def roles():
    """The primary, then the replicas."""
    primary = on(NODES[0], PROGRAM, "primary", timeout=600).strip()
    return primary, *(node for node in NODES if node != primary)


def learn(nodes=NODES):
    """Write a new value through each node, and return it once they all have it."""
    value = uuid.uuid4().hex
    expect("OK", f"{WRITE} set test:lesson {value}", nodes)
    expect(value, f"{READ} get test:lesson", nodes)
    return value


def expect_recovery(value):
    expect("OK", f"{WRITE} setex test:probe 60 1")
    expect_status("healthy")
    assert everywhere(f"{READ} get test:lesson") == [value] * len(NODES)


@pytest.fixture(name="lesson")
def fixture_lesson():
    expect_status("healthy")
    yield learn()
    everywhere(START)


@contextlib.contextmanager
def frozen(node):
    shell(node, "systemctl kill --signal=STOP ha-mail-valkey")
    try:
        yield
    finally:
        shell(node, "systemctl kill --signal=CONT ha-mail-valkey")


def test_a_killed_primary_does_not_bring_back_its_older_snapshot(lesson):
    shell(roles()[0], "systemctl kill --signal=KILL ha-mail-valkey")
    expect_recovery(lesson)


@pytest.mark.usefixtures("lesson")
def test_a_frozen_primary_is_replaced_also_for_its_own_node():
    with frozen(roles()[0]):
        value = learn()
    expect_recovery(value)


def test_a_clean_stop_loses_no_acknowledged_write(lesson):
    primary = roles()[0]
    last = shell(
        primary,
        f"{WRITE} del test:count >/dev/null; (sleep 1; systemctl restart ha-mail-valkey) & "
        "timeout 60 valkey-cli -e -p 6380 -r 50000 -i 0.001 incr test:count | grep -x '[0-9]\\+' | tail -1; wait",
    )
    expect_recovery(lesson)
    assert roles()[0] != primary
    assert int(shell(primary, f"{READ} get test:count")) >= int(last) > 1


def test_all_nodes_restart(lesson):
    everywhere(f"systemctl stop {UNITS}")
    everywhere(START)
    expect_recovery(lesson)


def test_a_primary_that_returns_empty_before_any_failover_wipes_nothing(lesson):
    primary = roles()[0]
    everywhere("systemctl stop ha-mail-valkey-sentinel")
    shell(primary, f"{CRASH}; {WIPE}; {START}")
    # For so long that Sentinel considers the replicas too stale to promote.
    expect("1", f"{READ} info replication | grep -c 'link_down_since_seconds:[4-9][0-9]'", set(NODES) - {primary})
    everywhere(START)
    expect_recovery(lesson)


def test_two_empty_nodes_wait_for_the_only_copy(lesson):
    shell("mail3", f"{PROGRAM} cli save")
    everywhere(CRASH)
    everywhere(f"{WIPE}; {START}", NODES[:2])
    expect_status("waiting", NODES[:2])
    assert "OK" not in shell("mail2", f"for _ in $(seq 20); do {WRITE} set test:lesson lost; sleep 1; done")
    shell("mail3", START)
    expect_recovery(lesson)


def test_the_certificate_hook_keeps_the_data(lesson):
    everywhere("/etc/ha-mail/tls/reload.d/valkey")
    expect_recovery(lesson)


def test_restore_after_wrong_training_and_after_a_total_loss(lesson):
    moment = save()
    wrong = learn()
    shell("mail1", f"{WRITE} set test:poison 1; {WRITE} setex RLtest 900 1")
    assert "would come back" in restore("--check", what="learnt", at=moment)[1]
    expect_recovery(wrong)
    restore(what="learnt", at=moment)
    expect_recovery(lesson)
    assert shell("mail2", f"{READ} exists test:poison; {READ} exists RLtest").split() == ["0", "1"]

    everywhere(f"{CRASH}; {WIPE}")
    everywhere(START)
    expect_status("healthy")
    save()
    restore(what="learnt")
    expect_recovery(lesson)
    assert "Found no lost learnt data" in restore(what="learnt")[1]
