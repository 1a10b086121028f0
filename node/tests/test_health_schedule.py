"""Intervals, staleness and hanging checks of the health daemon."""

import random
import threading

import pytest

from ha_mail.monitoring.health.runner import Runner
from ha_mail.monitoring.health.schedule import DEADLINE, Job, Schedule, is_good

GOOD, BAD = {"problems": []}, {"problems": ["broken"]}


@pytest.mark.parametrize(
    ("cost", "result", "interval"), [(0, GOOD, 15), (0.07, GOOD, 100), (9, GOOD, 300), (0.07, BAD, 20), (0, BAD, 10)]
)
def test_interval_follows_cost_and_result(cost, result, interval):
    job = Job("a", dict)
    schedule = Schedule([job])
    schedule.start_next(0, 50)
    schedule.finish(job, result, 1, 50 + cost)
    assert schedule.start_next(interval - 0.1, 60) is None
    assert schedule.start_next(interval + 0.1, 60) is job


def test_a_relaxed_job_is_retried_as_soon_as_any_other():
    job = Job("a", dict)
    job.relaxed = 300
    assert (job.interval(good=True), job.interval(good=False)) == (300, 10)


def test_missing_old_and_late_results_are_failures():
    job = Job("a", dict)
    schedule = Schedule([job])
    assert "not run yet" in job.result(0)["msg"]
    schedule.finish(schedule.start_next(0, 0), GOOD, 1, 0)
    assert job.result(60) == GOOD
    assert "61 s old" in job.result(61)["msg"]
    schedule.start_next(100, 0)
    assert "no answer" in job.result(146)["msg"]
    schedule.finish(job, GOOD, 900, 0)
    assert "800 s old" in job.result(900)["msg"]


def test_a_job_that_is_expedited_while_it_runs_runs_again_afterwards():
    job = Job("a", dict)
    schedule = Schedule([job])
    schedule.expedite(schedule.start_next(0, 0))
    assert schedule.start_next(2, 0) is None
    schedule.finish(job, GOOD, 3, 0)
    assert schedule.start_next(3, 0) is job


@pytest.mark.parametrize("seed", range(10))
def test_hanging_jobs_never_make_another_stale(seed):
    chance = random.Random(seed)
    jobs = [Job(str(number), dict) for number in range(25)]
    hanging = set(chance.sample(jobs, chance.randint(1, 24)))
    schedule, running, cpu = Schedule(jobs), {}, 0.0
    for now in range(1500):
        for job, (started, duration) in list(running.items()):
            assert now - started <= DEADLINE or not is_good(job.result(now))
            if now >= started + duration:
                cpu += chance.choice([0, 0.01, 0.3])
                schedule.finish(job, GOOD, now, cpu)
                del running[job]
        if job := schedule.start_next(now, cpu):
            assert job not in running
            running[job] = now, chance.choice([1, 16, 400, 9999]) if job in hanging else 1
        assert now < 30 or all(is_good(job.result(now)) for job in jobs if job not in hanging)


def test_threads_survive_a_hang_and_an_exception(capsys):
    release, runs = threading.Event(), []
    jobs = [
        Job("hangs", lambda: runs.append(1) or release.wait()),
        Job("raises", lambda: {}["key"]),
        Job("works", lambda: GOOD),
    ]
    runner = Runner(jobs)
    for _ in range(4):
        runner.step()
        runner.schedule.expedite(jobs[0])
    assert runs == [1]
    release.set()
    assert jobs[2].last.result == GOOD
    assert capsys.readouterr().out == "<4>check raises fails: KeyError: 'key'\n"


def test_jobs_that_answer_share_one_thread():
    threads = []
    job = Job("a", lambda: threads.append(threading.current_thread()) or GOOD)
    runner = Runner([job])
    while len(threads) < 5:
        runner.schedule.expedite(job)
        runner.step()
    assert len(set(threads)) == 1
