"""Internet mail is turned off and on again on the running lab, as docs/going-live.md describes."""

import lab_internet as internet
import pytest
from mail_clients import playbook
from test_ledger import on
from test_replay_journal import MAILSERVERS

DAEMONS = "rspamd|unbound|postsrsd|valkey-.*|tls-policy|sender-lookup"


def test_off_and_on():
    with pytest.raises(AssertionError, match="Found a TLSA record of the old key"):
        playbook("site", mail_internet=False)
    on("lb1", "systemctl", "is-active", "ha-mail-web")
    on("mail1", "/usr/local/lib/ha-mail/check-unbound")
    try:
        with internet.records(("_25._tcp.mail.ha.test", "TLSA", [])):
            playbook("site", mail_internet=False)
        for node in MAILSERVERS:
            assert on(node, "sh", "-c", f"pgrep -lx '{DAEMONS}' || echo none") == "none\n"
        playbook("check-service", mail_internet=False)
        with pytest.raises(AssertionError, match="Postfix was not changed"):
            playbook("site", "--tags=postfix", "--limit=localhost,mail1")
    finally:
        playbook("site")
    for check in ("check-service", "check-dns", "check-health"):
        playbook(check)
