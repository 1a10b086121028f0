"""For how long a mailbox is closed when its mailserver loses power, to a tenth of a second: lab/enter python tests/bench/takeover.py

For a lab (LAB) that is up and otherwise idle. Five runs.
"""

import concurrent.futures
import time

from nodes import LAB, REPLICATOR, bring_clients, load, on, run, seats, wait_until_settled

# Of anna, whose mailbox load.py opens.
SEAT = "seat01"


def main():
    bring_clients()
    assert SEAT in on("mail1", REPLICATOR, "status", "anna@alpha.test")
    node = seats()[SEAT][0]
    for _run in range(5):
        wait_until_settled()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            watching = pool.submit(load, "closed", 14)
            time.sleep(6)
            on(node, "ip", "link", "set", "dmz0", "down")
            for step in (["kill"], ["wait"], ["container", "cleanup"]):
                run("podman", *step, f"{LAB}-{node}")
        run("podman", "start", f"{LAB}-{node}")
        print(watching.result(), flush=True)
    wait_until_settled()


if __name__ == "__main__":
    main()
