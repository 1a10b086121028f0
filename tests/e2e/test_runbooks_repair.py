"""For each paging alert: a real fault pages, and the commands in docs/runbooks.md end the alert.

Runs on the control host of a healthy default lab (LAB), with the alerts' real delays. To overlap these, the faults of a
wave begin together, so the tests depend on their order. `-k ALERT` causes only that alert's fault. After a kill,
`make game-day` restores the lab.
"""

import time

import pytest

from lab.game_day import faults, runbooks
from lab.game_day.cluster import RECOVERY_SECONDS, Cluster, wait_while
from lab.game_day.injector import exclusive
from tests.support import commands, nodes
from tests.support.runbook_cases import CASES

CLEAR_SECONDS = 180


def say(text):
    print(time.strftime("%H:%M:%S"), text, flush=True)


class Exercise:
    """What the tests share: when each fault began, and the labels and time of each repair."""

    def __init__(self, cluster, injector, selected):
        self.cluster, self.injector, self.selected = cluster, injector, selected
        self.began, self.repaired, self.verified = {}, {}, set()

    def begin(self, wave):
        for alert, case in CASES.items():
            if case.wave == wave and alert in self.selected and alert not in self.began:
                say(f"fault for {alert} on {case.fault}")
                self.began[alert] = time.time()
                self.injector.inject(case.fault)

    def execute(self, where, command, labels):
        """The exit codes of a runbook's line on its hosts."""
        codes = set()
        for host in {"control": [where], "node": [labels.get("node")]}.get(where) or self.cluster.group(where):
            argv = ["timeout", "400", "sh", "-c", command]
            result = (
                commands.run(*argv, check=False, timeout=None)
                if host == "control"
                else nodes.run(host, *argv, timeout=410, check=False)
            )
            say(f"{host}: {command}: exit code {result.returncode}")
            if result.returncode:
                print(result.stdout[-3000:], result.stderr[-1000:])
            codes.add(result.returncode)
        assert codes, f"no host for {where}"
        return codes

    def evidence(self, fault):
        logs = ["journalctl", "--lines=25", "--unit=ha-mail-health", "--unit=ha-mail-prober", "--unit=init.scope"]
        journals = [self.cluster.nodes[name].run(*logs, check=False) for name in fault.nodes]
        return "\n".join([f"open pages: {self.cluster.open_pages()}", self.cluster.verdict(), *journals])


@pytest.fixture(name="exercise", scope="module")
def fixture_exercise(request):
    selected = {item.callspec.params["alert"] for item in request.session.items if item.module is request.module}
    cluster = Cluster()
    with exclusive(cluster) as injector:
        if injector.unfinished:
            injector.restore()
        cluster.require_ready(RECOVERY_SECONDS)
        try:
            exercise = Exercise(cluster, injector, selected)
            exercise.begin(1)
            yield exercise
        finally:
            injector.restore()


@pytest.mark.parametrize("alert", ["RemedyExhausted"])
def test_two_hangs_use_up_the_automatic_restarts(exercise, alert):
    fault = CASES[alert].fault
    node = exercise.cluster.nodes[fault.nodes[0]]
    exercise.injector.inject(faults.remedies_reset(fault.nodes))
    for count in (1, 2):
        counter = f'ha_mail_remedies_total{{remedy="restart_haproxy",outcome="repaired"}} {count}'
        grep = ["grep", "-xF", counter, "/run/ha-mail-metrics/remedies.prom"]
        exercise.injector.inject(fault)
        try:
            problem = wait_while(lambda grep=grep: exercise.injector.affected(fault) or node.failure_of(*grep), 150)
            assert not problem, f"no restart {count}\n{exercise.evidence(fault)}"
        finally:
            exercise.injector.undo(fault)


def follow_runbook(exercise, alert):
    cluster, injector, case, began = exercise.cluster, exercise.injector, CASES[alert], exercise.began[alert]
    wanted = {"alertname": alert, **case.labels}
    page = cluster.await_page(began, began + case.page_seconds - time.time(), **wanted)
    labels = page["labels"]
    say(f"paged after {page['received'] - began:.0f} s: {labels}")
    if alert == "RemedyExhausted":  # a person arrives after the automatic drain, and has to end it
        assert not wait_while(lambda: not injector.affected(faults.drained(case.fault.nodes)), 180), "no drain"

    for where, command in runbooks.commands("Diagnosis", labels):
        # It may report the fault, but must exist and end: 124 and above come from timeout and the shell.
        assert max(exercise.execute(where, command, labels)) < 124, command
    assert injector.affected(case.fault) == case.fault.nodes, "the fault ended before its repair"
    assert cluster.open_pages(**wanted), "the alert ended before its repair"

    repairing = time.time()
    for where, command in runbooks.commands("Repair", labels):
        # systemctl kill also fails if one process has already ended.
        assert exercise.execute(where, command, labels) <= ({0, 1} if "systemctl kill" in command else {0}), command
    assert not wait_while(lambda: cluster.open_pages(**wanted) or injector.affected(case.fault), CLEAR_SECONDS)
    say(f"{alert} ended {time.time() - repairing:.0f} s after the repair began")
    exercise.repaired[alert] = labels, repairing


@pytest.mark.parametrize("alert", CASES)
def test_the_fault_pages_and_the_repair_ends_the_alert(exercise, alert):
    case = CASES[alert]
    exercise.begin(case.wave)
    try:
        follow_runbook(exercise, alert)
    except Exception:
        print(exercise.evidence(case.fault))
        exercise.injector.undo(case.fault)  # lets the other cases pass
        raise


@pytest.mark.parametrize("alert", CASES)
def test_the_verification_passes_and_the_receiver_is_told(exercise, alert):
    """After all repairs, because most runbooks verify the whole cluster; and before the cleanup could help."""
    assert alert in exercise.repaired, "its repair failed"
    labels, repairing = exercise.repaired[alert]
    deadline = max(at for _, at in exercise.repaired.values()) + RECOVERY_SECONDS
    problem = wait_while(exercise.cluster.problem, max(30, deadline - time.time()))
    assert not problem, problem
    for line in runbooks.commands("Verify", labels):
        if line not in exercise.verified:
            assert exercise.execute(*line, labels) == {0}, line
            exercise.verified.add(line)
    exercise.cluster.await_page(repairing, 90, "resolved", alertname=alert, **CASES[alert].labels)
