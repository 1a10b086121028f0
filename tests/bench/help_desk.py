"""Times the command ha-mail on the running lab, with many accounts: python -m tests.bench.help_desk [ACCOUNTS]"""

import statistics
import sys
import time

from tests.torture import cleanup
from tests.torture.lab import ROOT, Lab

from .scale import filling
from .scale.site import MAX_ACCOUNTS, Site
from .settling import wait_until_settled

ROUNDS = 5
# Longer than the second sweep of a lock.
PAUSE_SECONDS = 6


def main():
    site = Site(Lab(ROOT / ".cache"), int(sys.argv[1]) if sys.argv[1:] else MAX_ACCOUNTS)
    node, address = site.lab.mailservers[0], site.address(7)
    try:
        filling.create_accounts(site)
        filling.import_messages(site, 7, 1000)
        # Each node has a record of each account, as after some failovers.
        names = "\n".join(name.replace("/", ":") for name in site.mailboxes.values())
        for one in site.lab.mailservers:
            one.run("sh", "-ec", "cd /var/lib/dovecot/last-login; xargs touch", stdin=names)
        wait_until_settled(site.lab)
        for words in (["show", address], ["lock", address], ["list"], ["list", "--usage", "--domain=alpha.test"]):
            seconds = []
            for _round in range(ROUNDS):
                time.sleep(PAUSE_SECONDS)
                began = time.monotonic()
                lines = node.run("/usr/local/bin/ha-mail", "account", *words).count("\n")
                seconds.append(time.monotonic() - began)
                if words[0] == "lock":
                    node.run("/usr/local/bin/ha-mail", "account", "unlock", address)
            median = statistics.median(seconds)
            print(f"{' '.join(words)}: median {median:.2f} s, at most {max(seconds):.2f} s, {lines} lines", flush=True)
    finally:
        for one in site.lab.mailservers:
            one.run("find", "/var/lib/dovecot/last-login", "-name", f"{site.domain}:*", "-delete")
        cleanup.remove_accounts(site.lab)


if __name__ == "__main__":
    main()
