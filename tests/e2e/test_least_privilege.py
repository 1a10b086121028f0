"""The table of docs/security.md on a healthy lab (LAB) with Internet mail and monitoring: which key opens what."""

import json

import pytest

from tests.support import nodes

NODE, PEER = "mail3", "mail2"  # the first is a monitor
IDENTITIES = ("node", "monitoring", "monitoring-client", "valkey", "valkey-client", "service")
# Port, a request, and the identities that get an answer other than a refusal.
LISTENERS = {
    "etcd": (2379, "GET /version", {"node"}),
    "etcd's peers": (2380, "GET /version", {"node"}),
    "replicator": (24246, "FRAME", {"node"}),
    "queue journal": (24248, f"GET /copies/{NODE}.0123456789abcdef", {"node"}),
    "health daemon": (9198, "GET /report", {"node", "monitoring-client"}),
    "node exporter": (9100, "GET /", {"node", "monitoring-client"}),
}
ASK = """
import json, socket, ssl, sys
host, port, request, *identities = sys.argv[1:]
answers = {}
for identity in identities:
    context = ssl.create_default_context(cafile="/etc/ha-mail/tls/ca.crt")
    context.load_cert_chain(f"/etc/ha-mail/tls/{identity}.crt", f"/etc/ha-mail/tls/{identity}.key")
    try:
        with context.wrap_socket(socket.create_connection((host, int(port)), 20), server_hostname=host) as link:
            header = json.dumps({"operation": "unknown", "sizes": []}).encode()
            link.sendall(b"HAR3" + len(header).to_bytes(4) + header if request == "FRAME" else
                         f"{request} HTTP/1.1\\r\\nHost: {host}\\r\\nConnection: close\\r\\n\\r\\n".encode())
            answers[identity] = link.recv(12).decode("latin-1")
    except (ssl.SSLError, ConnectionResetError, BrokenPipeError) as error:
        assert not isinstance(error, ssl.SSLCertVerificationError), error
        answers[identity] = ""
print(json.dumps(answers))
"""
# By unit, the keys that its main process can read.
KEYS = {
    "prometheus": {"monitoring", "monitoring-client"},
    "prometheus-alertmanager": {"monitoring", "monitoring-client"},
    "prometheus-node-exporter": {"monitoring", "monitoring-client"},
    "ha-mail-verdict": {"monitoring", "monitoring-client"},
    "ha-mail-prober": set(),
    "ha-mail-valkey": {"valkey", "valkey-client"},
    "ha-mail-valkey-agent": {"valkey", "valkey-client"},
    "ha-mail-valkey-proxy": {"valkey", "valkey-client"},
    "ha-mail-valkey-sentinel": {"valkey", "valkey-client"},
    "ha-mail-agent": set(),
    "ha-mail-login-guard": set(),
    "ha-mail-replicator-tunnel": {"node"},
    "etcd": {"node"},
    "patroni": {"node"},
}
READABLE = """
pid=$(systemctl show --value --property=MainPID "$0"); [ "$pid" != 0 ]
field() { awk -v name="$1:" '$1 == name { $1 = ""; print }' /proc/$pid/status | xargs; }
groups=$(field Groups | tr ' ' ,)
cd /etc/ha-mail/tls
setpriv --reuid="$(field Uid | cut -d' ' -f1)" --regid="$(field Gid | cut -d' ' -f1)" --groups="${groups:-65534}" \\
    find . -maxdepth 1 -name '*.key' -readable -printf '%f\\n'
"""
# docs/security.md says why.
ROOT_LISTENERS = {"ha-mail-health.service", "ha-mail-queue-journal.service"}


@pytest.mark.parametrize("listener", LISTENERS)
def test_a_listener_answers_only_the_identities_that_need_it(listener):
    port, request, expected = LISTENERS[listener]
    output = nodes.on(NODE, "python3", "-c", ASK, f"{PEER}.nodes.ha.test", str(port), request, *IDENTITIES)
    answers = json.loads(output)
    assert {name for name, answer in answers.items() if answer and "403" not in answer} == expected, answers


@pytest.mark.parametrize("unit", KEYS)
def test_a_daemon_can_read_only_its_own_keys(unit):
    assert {name.removesuffix(".key") for name in nodes.on(NODE, "bash", "-ec", READABLE, unit).split()} == KEYS[unit]


def test_our_listeners_have_a_system_call_filter_and_no_root_without_a_reason():
    script = r"""
    ss -Hltunp | grep -vE ' (127\.[0-9.]+|\[::1\]):' | grep -oP 'pid=\K[0-9]+' | sort -u | while read -r pid; do
        unit=$(grep -oP 'ha-mail-[^/]+\.service' /proc/$pid/cgroup | tail -n 1) || continue
        [ -z "$unit" ] || echo "$unit $(awk '/^(Uid|Seccomp_filters):/ { print $2 }' /proc/$pid/status | xargs)"
    done
    awk '/^Seccomp_filters:/ { print "init 0", $2 }' /proc/1/status
    """
    *found, (_name, _uid, inherited) = map(str.split, nodes.shell(NODE, script).stdout.splitlines())
    assert len({unit for unit, _uid, _filters in found}) >= 8, found
    # The master of the web instance binds the ports for its workers.
    assert {unit for unit, uid, _filters in found if uid == "0"} - {"ha-mail-web.service"} == ROOT_LISTENERS
    assert not [unit for unit, _uid, filters in found if int(filters) <= int(inherited)]
