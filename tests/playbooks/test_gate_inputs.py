"""Inputs of the gate that the usual wiring does not give. Real ansible-playbook and role, on local hosts."""

from test_cluster_gate import LIVE, behind, fixture_play, gate  # noqa: F401


def test_the_result_of_a_firewall_reaches_the_verdict(play):
    firewall = {**LIVE, "__cluster_gate_firewall": {"failed": True, "msg": "no SSH session"}}
    member = {"groups": ["firewalls"], "address": "", "checks": ["firewall"]}
    result = play(
        {"live1": LIVE, "fw1": firewall, "fw2": LIVE},
        [
            gate(
                cluster_gate_nodes={"live1": {"groups": ["monitors"], "address": "192.0.2.1"}},
                cluster_gate_firewalls={"fw1": member, "fw2": member},
            ),
            behind(),
        ],
    )
    assert result.passed == [] and "The cluster is not fully redundant (down)" in result.output, result
    assert "firewall on fw1 gave no answer: no SSH session" in result.output
    assert "firewall on fw2 gave no answer: the check was not run" in result.output
