"""One game: the fault, the dialogue with the player, and the cleanup."""

import contextlib
import time

from tests.torture.lab import LabError

from . import score, traffic
from .cluster import Alert, Cluster, wait_while
from .injector import Injector
from .scenarios import Scenario

READY_SECONDS = 20
PAGE_SECONDS = 180
CHECK_SECONDS = 180
COMMANDS = "Type `done` when you have repaired the lab, or `pages`, `hint` or `give up`."


def _show(pages: list[Alert]) -> None:
    for page in pages:
        name, received = page["labels"]["alertname"], time.strftime("%H:%M:%S", time.localtime(page["received"]))
        print(f"{received} PAGE {name}: {page['annotations']['summary']}\n         docs/runbooks.md#{name.lower()}")


def _is_repaired(cluster: Cluster, injector: Injector) -> bool:
    cluster.refresh()
    if any(injector.affected(fault) for fault in injector.faults):
        print("Not yet: a cause is still there.")
        return False
    print(f"Waiting up to {CHECK_SECONDS} s for the pages to end and for full redundancy.")
    problem = wait_while(cluster.problem, CHECK_SECONDS)
    print(f"Not yet:\n{problem}" if problem else "Repaired.")
    return not problem


def _respond(cluster: Cluster, injector: Injector, scenario: Scenario, began: float) -> score.Result:
    cluster.await_page(began, PAGE_SECONDS, alertname=scenario.alert)
    pages = cluster.pages(began)
    _show(pages)
    input("\aPress Enter to acknowledge> ")
    result = score.Result(pages[0]["received"] - began, time.time() - began)
    print(f"Work in another terminal, for example with `LAB={cluster.name} make lab-shell HOST=mail1`.\n{COMMANDS}")
    while (command := input("game-day> ").strip().lower()) != "give up":
        if command == "done":
            claimed = time.time() - began
            if _is_repaired(cluster, injector):
                result.repaired = claimed
                break
        elif command == "hint":
            result.hints = min(result.hints + 1, len(scenario.hints))
            print(f"Hint {result.hints} of {len(scenario.hints)}: {scenario.hints[result.hints - 1]}")
        elif command == "pages":
            _show(cluster.pages(began))
        else:
            print(COMMANDS)
    return result


def clean_up(cluster: Cluster, injector: Injector) -> dict[str, int]:
    """Restore the lab, and return the loss ledger's counts."""
    with contextlib.suppress(OSError):  # the terminal may be gone
        print("\nRestoring the lab and counting the mail.")
    injector.restore()
    messages = traffic.finish(cluster)
    print("The lab is healthy.")
    return messages


def play(cluster: Cluster, injector: Injector, scenario: Scenario) -> None:
    """However the game ends, the lab is restored."""
    print("Checking the lab and starting to send mail.")
    cluster.require_ready(READY_SECONDS)
    try:
        traffic.start(cluster)
        print("You are on call. Wait for the page; Ctrl-C ends the game.")
        began = time.time()
        for fault in scenario.causes:
            injector.inject(fault)
        result = _respond(cluster, injector, scenario, began)
    finally:
        messages = clean_up(cluster, injector)
    print("", *(f"Cause on {fault}." for fault in scenario.causes), f"Repair: {scenario.hints[-1]}", sep="\n")
    if not messages:
        raise LabError("no score: the ledger sent no mail, expected a message every 2 s. Run mail.ha.check_service.")
    print(f"\n{score.report(result, messages)}")
