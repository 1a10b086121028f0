"""The health check that ends site.yml. Real ansible-playbook and module, on local hosts."""

from test_cluster_gate import LIVE, ROOT, fixture_play  # noqa: F401


def test_skipped_roles_decide_only_on_nodes_with_a_fault(play, tmp_path):
    tasks = tmp_path / "roles/example/tasks"
    tasks.mkdir(parents=True)
    (tasks / "health.yml").write_text('- fail: {msg: "example is down on {{ inventory_hostname }}"}', encoding="utf-8")
    node = {**LIVE, "cluster_gate_checks": {}, "__site_skipped_roles": ["example"]}
    faulty = {**node, "cluster_gate_commands": [{"name": "clock", "argv": ["false"]}]}
    hosts = {
        "healthy": node,
        "faulty": faulty,
        "silent": {**node, "ansible_python_interpreter": "/bin/false"},
        "applied": {**faulty, "__site_skipped_roles": []},
        "member": {**faulty, "__site_skipped_roles": ["witness"]},
    }
    check = {"ansible.builtin.include_tasks": str(ROOT / "playbooks/tasks/check-node-health.yml")}
    went_on = {"ansible.builtin.debug": {"msg": "{{ inventory_hostname }} went on"}}
    result = play(hosts, [{"hosts": "nodes", "gather_facts": False, "tasks": [check, went_on]}])

    def hosts_with(message):
        return [host for host in hosts if message.format(host) in result.output]

    assert hosts_with("All health checks passed on {}.") == ["healthy"], result
    assert hosts_with("WARNING: health checks fail on {};") == ["faulty", "silent", "applied", "member"], result
    assert hosts_with("example is down on {}") == ["faulty", "silent"], result
    assert hosts_with("{} went on") == ["healthy", "applied", "member"], result
    assert "node: clock: found exit code 1" in result.output and "The checks could not run" in result.output
    assert result.code != 0
