"""A changed MAC address ends the connections that the peer has forgotten: the real kernel, in a network namespace."""

import subprocess
import sys

import pytest

UNSHARE = ["unshare", "--map-root-user", "--net"]
SCRIPT = """
import select, socket, subprocess, sys, threading, time
from ha_mail.cluster import vrrp_tickle

TCP_REPAIR = 19
address, own = sys.argv[1:]

def ip(command):
    subprocess.run(["ip", *command.split()], check=True)

def is_reset_at(mac, seconds):
    ip(f"neighbour replace {address} lladdr {mac} dev veth0")
    return select.select([forgotten, good], [], [], seconds)[0]

for command in ("link set lo up", "link add type veth", f"address add {address} dev lo", f"address add {own} dev lo"):
    ip(command)
threading.Thread(target=vrrp_tickle.follow, daemon=True).start()
time.sleep(0.2)
ip(f"neighbour add {address} lladdr 02:00:00:00:00:01 dev veth0")
time.sleep(0.5)
server = socket.create_server((address, 0), family=socket.AF_INET6 if ":" in address else socket.AF_INET)
forgotten, good = (socket.create_connection(server.getsockname()[:2], source_address=(own, 0)) for _ in range(2))
with server.accept()[0] as end:
    end.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)  # it closes without a segment
assert is_reset_at("02:00:00:00:00:01 nud stale", 0.3) == []
assert is_reset_at("02:00:00:00:00:02", 10) == [forgotten]
good.send(b"x")
with server.accept()[0] as end:
    assert end.recv(10) == b"x"
    time.sleep(0.1)  # for the ACK
    end.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
forgotten = good
assert good in is_reset_at("02:00:00:00:00:03", 10), "the kernel ignores a tickle that closely follows another"
"""


@pytest.mark.parametrize("addresses", [("192.0.2.1", "192.0.2.2"), ("2001:db8::1", "2001:db8::2")])
def test_only_a_forgotten_connection_is_reset_and_only_after_a_move(addresses):
    if subprocess.run([*UNSHARE, "env", "ip", "link", "add", "type", "veth"], check=False).returncode:
        pytest.skip("needs a network namespace and ip")
    script = f"import sys; sys.path[:0] = {sys.path!r}\n{SCRIPT}"
    subprocess.run([*UNSHARE, sys.executable, "-c", script, *addresses], check=True, timeout=60)
