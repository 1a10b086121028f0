"""haproxy-reload, and who tells the peer of connections on a Linux firewall, beside stand-ins."""

import pathlib

import pytest

# What HAProxy 3.0.11 said after mail1 was drained at imaps and pop3s.
SAID = (
    pathlib.Path(__file__).resolve().parents[2]
    / "tests/unit/plugins/module_utils/fixtures/haproxy/mail1_drained_here.txt"
)
CONFIGURATION = """
frontend imaps
    bind 192.0.2.101:993 transparent
    default_backend imaps

backend imaps
    default-server send-proxy-v2
    server mail1 10.77.1.21:20993 track health_dovecot/mail1
    server mail2 [2001:db8::22]:20993 track health_dovecot/mail2
    server mail4 10.77.1.24:20993 track health_dovecot/mail4

backend health_dovecot
    default-server check agent-check agent-port 9198
    server mail1 10.77.1.21:10101
"""


@pytest.fixture(name="reload")
def fixture_reload(stand_ins, tmp_path):
    """Reload beside a HAProxy that says something about its servers; exit code, everything said, and what the new worker gets to read."""
    program = stand_ins.program(
        "roles/haproxy/files/haproxy-reload",
        ("/run/haproxy/servers", f"{tmp_path}/servers"),
        ("/etc/haproxy/haproxy.cfg", tmp_path / "haproxy.cfg"),
    )
    (tmp_path / "haproxy.cfg").write_text(CONFIGURATION)
    stand_ins.put("haproxy")
    stand_ins.put(
        "socat",
        f'read -r question; case $question in "show servers state") cat {tmp_path}/state ;; reload) cat {tmp_path}/answer ;; esac',
    )

    def reload(state, answer="Success=1\n"):
        (tmp_path / "state").write_text(state)
        (tmp_path / "answer").write_text(answer)
        return *stand_ins.run(program), (tmp_path / "servers.state").read_text()

    return reload


def test_the_new_worker_gets_the_states_of_before_and_the_ports_of_now(reload):
    text = SAID.read_text(encoding="utf-8").partition("=== show servers state\n")[2].partition("=== ")[0]
    code, said, kept = reload(text)
    assert (code, said) == (0, "") and kept.splitlines()[:2] == text.splitlines()[:2], (
        "the version, and the names of the columns"
    )
    names = text.splitlines()[1][2:].split()
    servers = {(row[1], row[3]): dict(zip(names, row, strict=False)) for row in map(str.split, kept.splitlines()[2:])}
    assert set(servers) == {("imaps", "mail1"), ("imaps", "mail2"), ("health_dovecot", "mail1")}, (
        "nothing of servers that are gone, or new"
    )
    assert {key: server["srv_port"] for key, server in servers.items()} == {
        ("imaps", "mail1"): "20993",
        ("imaps", "mail2"): "20993",
        ("health_dovecot", "mail1"): "10101",
    }
    assert (
        servers["imaps", "mail1"]["srv_admin_state"] == "8" and servers["imaps", "mail2"]["srv_admin_state"] == "0"
    ), "one is drained"
    # The least that HAProxy reads; what may follow are ports and addresses of checks and agents.
    assert {tuple(server)[-1] for server in servers.values()} == {"srvrecord"}


@pytest.mark.parametrize("answer, code", [("Success=1\n--\n", 0), ("Success=0\n--\n[ALERT] no\n", 1), ("", 1)], ids=str)
def test_haproxy_is_reloaded_when_the_new_worker_came_up(reload, stand_ins, tmp_path, answer, code):
    assert reload("1\n", answer) == (code, "" if code == 0 else answer or "\n", "1\n")
    stand_ins.asked()
    stand_ins.put("haproxy", "exit 1")
    assert reload("2\n")[::2] == (1, "1\n") and stand_ins.asked() == [f"haproxy -Ws -c -q -f {tmp_path}/haproxy.cfg"]


def test_without_an_answer_about_servers_nothing_is_reloaded(reload, stand_ins):
    reload("1\n")
    stand_ins.asked()
    stand_ins.put("socat", "exit 1")
    assert reload("2\n") == (1, "", "1\n") and len(stand_ins.asked()) == 2, "haproxy -c, and one question"


@pytest.mark.parametrize(
    "state, wanted",
    [
        ("MASTER", ["conntrackd -R", "conntrackd -B"]),
        ("BACKUP", ["conntrackd -f internal", "conntrackd -n"]),
        ("FAULT", ["conntrackd -f internal", "conntrackd -n"]),
    ],
)
def test_only_the_active_member_tells_of_connections(stand_ins, tmp_path, state, wanted):
    stand_ins.put("conntrackd")
    stand_ins.put("logger")
    states = stand_ins.program("roles/firewall_pair/files/firewall-states", ("/run/ha-mail-firewall", tmp_path / "run"))
    notify = stand_ins.program(
        "roles/firewall_pair/files/firewall-notify",
        ("/run/ha-mail-firewall", tmp_path / "run"),
        ("/usr/local/lib/ha-mail/firewall-states", states),
    )
    assert stand_ins.run(notify, "GROUP", "pair", state, "100") == (0, "")
    assert stand_ins.asked() == [f"logger -t ha-mail-firewall this member is {state}", *wanted]
    assert (tmp_path / "run/state").read_text() == f"{state}\n"


def test_a_member_that_is_demoted_while_it_reads_its_table_does_not_send_it(stand_ins, tmp_path):
    (tmp_path / "state").write_text("MASTER\n")
    stand_ins.put("conntrackd", f"echo BACKUP >{tmp_path}/state")
    states = stand_ins.program("roles/firewall_pair/files/firewall-states", ("/run/ha-mail-firewall", tmp_path))
    assert stand_ins.run(states) == (0, "")
    assert stand_ins.asked() == ["conntrackd -R"]
