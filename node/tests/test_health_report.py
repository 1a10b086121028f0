"""The health daemon's report and metrics."""

import json
import time

from ansible_collections.mail.ha.plugins.module_utils._health import dovecot
from ansible_collections.mail.ha.plugins.module_utils._health.checks import node, postfix_queue
from ha_mail.monitoring.health import filesystems, queue_check, service
from ha_mail.monitoring.health.checks import Health, compact
from ha_mail.monitoring.health.runner import Runner


def test_commands_give_the_result_of_check_health_until_they_are_stale(tmp_path):
    common = {"expected": None, "remedy": "Repair it.", "environment": {"PGPASSWORD": "secret"}}
    commands = [{"name": 'a "b"', "argv": ["true"], **common}, {"name": "c", "argv": ["false"], **common}]
    checks = {"node": {"commands": commands, "timeout": 5}, "haproxy": {"socket": str(tmp_path / "none")}}
    skipped = 0
    settings = {"checks": checks, "placement": False, "hardware": [{"kind": "bond", "name": "none"}]}
    settings["tls_directory"] = str(tmp_path)
    health = Health(settings, lambda: time.monotonic() + skipped)
    runner = Runner(health.jobs)
    while not all(job.last for job in health.jobs):
        runner.step()
    assert health.report()["checks"]["node"] == node.answer(checks["node"])
    assert "secret" not in json.dumps(health.report())
    assert {
        r'ha_mail_command_ok{command="a \"b\""} 1.0',
        'ha_mail_command_ok{command="c"} 0.0',
        'ha_mail_check_ok{check="haproxy"} 0.0',
        'ha_mail_hardware_expected{kind="bond",name="none"} 2.0',
        'ha_mail_hardware_working{kind="bond",name="none"} 0.0',
    } <= set(health.metrics().splitlines())
    skipped = 400
    assert r'ha_mail_command_ok{command="a \"b\""} 0.0' in health.metrics()
    assert len(health.results()["node"]["problems"]) == 2
    assert health.ages()["node"] >= 400


def test_errors_of_ext4_are_exported(tmp_path, monkeypatch):
    for name in ("features", "sda1"):
        (tmp_path / name).mkdir()
    (tmp_path / "sda1/errors_count").write_text("3\n")
    monkeypatch.setattr(filesystems, "EXT4", tmp_path)
    checks = {"node": {"commands": [], "timeout": 5}}
    health = Health({"checks": checks, "placement": False, "hardware": [], "tls_directory": str(tmp_path)})
    assert 'ha_mail_filesystem_errors{device="/dev/sda1"} 3.0' in health.metrics().splitlines()


def test_the_report_does_not_grow_with_accounts():
    users = [f"user{number}@example.org" for number in range(5000)]
    sessions = dovecot.report([{"user": user, "protocol": "imap", "served": True} for user in users], [])
    peers = {"a": {"waiting": 7, "oldest": 5}, "b": {"waiting": 3, "oldest": 0.1}}
    store = {"problems": users, "copies": {"peers": peers, "different": {user: ["error"] for user in users}}}
    results = compact("dovecot", sessions), compact("mail_store", store)
    assert len(json.dumps(results)) < 2000
    assert (results[0]["sessions"]["served"], results[1]["single_copy"]) == ({"imap": 5000}, 5007)


def test_own_domains_come_from_the_directory_and_outlast_it(tmp_path, monkeypatch):
    recipients = [{"address": "a@own.example"}, {"address": "b@foreign.example"}]
    message = {"queue_name": "deferred", "arrival_time": 1, "message_size": 1, "recipients": recipients}
    (tmp_path / "corrupt").mkdir()
    monkeypatch.setattr(postfix_queue, "COMMAND", ["echo", json.dumps(message)])
    defaults = {name: spec.get("default") for name, spec in postfix_queue.ARGUMENTS.items()}
    check = queue_check.QueueCheck({**defaults, "spool": str(tmp_path), "max_waiting": 120})
    for lookup in (["sed", "-n", r"s/^own.example$/&\tOK/p"], ["false"]):
        monkeypatch.setattr(queue_check, "LOOKUP", lookup)
        assert check()["problems"][0].startswith("1 recipients in domains of the service wait")


def test_remedies_get_the_groups_of_each_node():
    members = {"mailservers": [{"name": "a"}, {"name": "b"}], "databases": [{"name": "b"}]}
    assert service.remedy_settings({"members": members, "remedies": {"node": "a"}}) == {
        "node": "a",
        "groups": ["mailservers"],
        "peers": [{"name": "b", "groups": ["mailservers", "databases"]}],
    }


def test_missing_settings_are_explained(tmp_path):
    assert "Run mail.ha.site" in service.main([str(tmp_path / "none")])
