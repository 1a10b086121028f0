"""Internet mail is turned off and on again on the running lab, as docs/going-live.md describes."""

from tests.support import playbooks
from tests.support.lab import MAILSERVERS, internet
from tests.support.nodes import on

DAEMONS = "rspamd|unbound|postsrsd|valkey-.*|tls-policy|sender-lookup"


def test_off_and_on():
    refused = playbooks.run("playbooks/site.yml", variables={"mail_internet": False}, check=False, timeout=None)
    assert refused.returncode and "Found a TLSA record of the old key" in refused.stdout[-8000:], refused.describe()
    on("lb1", "systemctl", "is-active", "ha-mail-web", timeout=600)
    on("mail1", "/usr/local/lib/ha-mail/check-unbound", timeout=600)
    try:
        with internet.records(("_25._tcp.mail.ha.test", "TLSA", [])):
            playbooks.run("playbooks/site.yml", variables={"mail_internet": False}, timeout=None)
        for node in MAILSERVERS:
            assert on(node, "sh", "-c", f"pgrep -lx '{DAEMONS}' || echo none", timeout=600) == "none\n"
        playbooks.run("playbooks/check-service.yml", variables={"mail_internet": False}, timeout=None)
        refused = playbooks.run(
            "playbooks/site.yml", "--tags=postfix", "--limit=localhost,mail1", check=False, timeout=None
        )
        assert refused.returncode and "Postfix was not changed" in refused.stdout[-8000:], refused.describe()
    finally:
        playbooks.run("playbooks/site.yml", timeout=None)
    for check in ("check-service", "check-dns", "check-health"):
        playbooks.run(f"playbooks/{check}.yml", timeout=None)
