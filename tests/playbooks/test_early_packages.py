"""The combined package installation of a new node. Real ansible-playbook, on a local host."""

from test_cluster_gate import LIVE, ROOT, fixture_play  # noqa: F401


def test_the_roles_still_run_if_the_combined_installation_fails(play):
    configuration = {"new": True, "before_packages": [], "packages": ["example"]}
    # The module fails before it can reach this machine's apt.
    node = {**LIVE, "ansible_python_interpreter": "/bin/false", "__site_configuration": configuration}
    tasks = [{"include_role": {"name": str(ROOT / "playbooks/roles/packages")}}, {"debug": {"msg": "next role"}}]
    result = play({"new": node}, [{"hosts": "nodes", "gather_facts": False, "tasks": tasks}])
    assert "the combined installation failed on new" in result.output and "next role" in result.output, result
    assert result.code == 0
