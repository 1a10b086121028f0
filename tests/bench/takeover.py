"""For how long a mailbox is closed when its mailserver loses power, to a tenth of a second: lab/enter python tests/bench/takeover.py

For a lab (LAB) that is up and otherwise idle. Five runs.
"""

import concurrent.futures
import json
import subprocess
import sys
import time

from nodes import LAB, bring_clients, load, on, run

# Of anna, whose mailbox load.py opens.
SEAT = "seat01"


def wait_until_served(node):
    for _look in range(100):
        if subprocess.run(["podman", "exec", f"{LAB}-{node}", "grep", "-qs", "MASTER", f"/run/ha-mail/vrrp/{SEAT}"], check=False).returncode == 0:
            return
        time.sleep(2)
    sys.exit(f"{node} does not serve {SEAT}")


def main():
    bring_clients()
    assert SEAT in on("mail1", "/usr/local/lib/ha-mail/replicator", "status", "anna@alpha.test")
    node = json.loads(on("mail1", "cat", "/etc/ha-mail/replicator.json"))["seats"][SEAT][0]
    for _run in range(5):
        wait_until_served(node)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            watching = pool.submit(load, "closed", 14)
            time.sleep(6)
            on(node, "ip", "link", "set", "dmz0", "down")
            for step in (["kill"], ["wait"], ["container", "cleanup"]):
                run("podman", *step, f"{LAB}-{node}")
        run("podman", "start", f"{LAB}-{node}")
        print(watching.result(), flush=True)
    wait_until_served(node)


if __name__ == "__main__":
    main()
