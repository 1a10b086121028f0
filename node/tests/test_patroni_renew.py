"""When a database that was away is copied anew, and when it keeps its copy: patroni-renew beside stand-ins for PostgreSQL, the journal and Patroni."""

import json
import sys

import pytest
from patroni_fixtures import member

PROGRAM = "node/bin/patroni-renew", ("/usr/bin/python3 -SE", sys.executable)
GONE = "[812] FATAL:  could not receive data from WAL stream: ERROR:  requested WAL segment 00000003000000000000002A has already been removed"
AWAY = [member("mail1", "Leader", "running"), member("mail2"), member("mail3", "Replica", "running")]


@pytest.fixture(name="renew")
def fixture_renew(stand_ins, tmp_path):
    """A function that runs the program; it returns the exit code, what was said, and what was asked of patronictl."""

    def run(name="mail3", members=None, log=GONE, recovers=True, config="ttl: 20"):
        (tmp_path / "members").write_text(json.dumps(AWAY if members is None else members), encoding="utf-8")
        (tmp_path / "journal").write_text(f"[9] LOG:  started streaming WAL\n{log}\n", encoding="utf-8")
        # A slot that was dropped is an empty line.
        stand_ins.put("psql", "echo; " + ("echo 1766280000" if recovers else "true"))
        stand_ins.put(
            "journalctl",
            f"for word; do case $word in --grep=*) exec grep -P -- \"${{word#--grep=}}\" {tmp_path}/journal;; esac; done",
        )
        stand_ins.put("patronictl", f"case $3 in list) cat {tmp_path}/members;; show-config) echo '{config}';; esac")
        code, said = stand_ins.run(stand_ins.program(*PROGRAM), name, "5433")
        return (
            code,
            said,
            [line for line in stand_ins.asked() if not line.startswith("patronictl -c /etc/patroni/config.yml list")],
        )

    return run


def test_a_member_whose_log_is_gone_is_copied_anew(renew):
    code, said, asked = renew()
    assert (
        code == 0
        and said == "mail3 was away for so long that nobody has the log any more that it needs: it is copied anew.\n"
    )
    assert asked[-1] == "patronictl -c /etc/patroni/config.yml reinit ha-mail mail3 --force"
    assert "--host=/run/postgresql --port=5433" in asked[0] and "wal_status = 'lost'" in asked[0]
    assert "--unit=patroni.service" in asked[1] and "--since=@1766280000" in asked[1]


@pytest.mark.parametrize(
    "case",
    [
        {
            "log": "[812] FATAL:  could not connect to the primary server: password authentication failed for user \"replicator\""
        },
        # The leader says so too, of the other one.
        {"log": "[812] ERROR:  requested WAL segment 00000003000000000000002A has already been removed"},
        {"recovers": False},
        {"config": "pause: true"},
        {"members": [member("mail1"), member("mail2"), member("mail3", "Replica", "running")]},
        {
            "members": [
                member("mail1", "Leader", "running"),
                member("mail2"),
                member("mail3", "Replica", "creating replica"),
            ]
        },
        {"members": [*AWAY[:2], member("mail3")]},
        {"members": AWAY[:2]},
        {"name": "mail1"},
    ],
    ids=[
        "no connection",
        "said of another",
        "leader",
        "pause",
        "no leader",
        "being copied",
        "streams",
        "no member",
        "leads",
    ],
)
def test_everybody_else_keeps_his_copy(renew, case):
    code, _said, asked = renew(**case)
    assert code == 0 and not [line for line in asked if "reinit" in line]


def test_what_does_not_answer_is_said_and_changes_nothing(renew, stand_ins):
    code, said, _asked = renew(members={"error": "?"})
    assert code == 1 and said.startswith("patronictl list: found no list of members (")
    stand_ins.put("psql", "echo 'psql: error: no server' >&2; exit 2")
    code, said = stand_ins.run(stand_ins.program(*PROGRAM), "mail3", "5432")
    assert (code, said) == (0, "") and [line.split()[0] for line in stand_ins.asked()] == ["psql"], (
        "that it does not run is Patroni's matter"
    )


@pytest.mark.parametrize("state", ["streaming", "running"])
def test_a_replica_of_a_standby_cluster_is_copied_anew(renew, state):
    _code, _said, asked = renew(members=[member("mail1", "Standby Leader", state), AWAY[2]])
    assert asked[-1].endswith("reinit ha-mail mail3 --force")


def test_a_standby_leader_keeps_its_copy_and_names_the_repair(renew):
    code, said, asked = renew(members=[member("mail3", "Standby Leader", "running")])
    assert code == 0 and "mail.ha.rejoin_site" in said and not [line for line in asked if "reinit" in line]
