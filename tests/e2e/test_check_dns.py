"""check-dns.yml and the scheduled check against the lab's signed DNS. Runs under lab/enter, and restores the lab."""

import contextlib
import time

from tests.support import playbooks
from tests.support.lab import internet
from tests.support.nodes import on


def check_dns(*arguments):
    """The exit code and the output, once the resolvers' caches have expired."""
    time.sleep(internet.TTL_SECONDS + 1)
    run = playbooks.run("playbooks/check-dns.yml", *arguments, check=False, timeout=300)
    return run.returncode, run.output


def scheduled_metrics():
    on("mail1", "systemctl", "start", "ha-mail-dns-check.service")
    return on("mail1", "cat", "/run/ha-mail-metrics/dns-check.prom").splitlines()


@contextlib.contextmanager
def ssh_refused_by_mail1():
    chain = "chain input { type filter hook input priority -10; tcp dport 22 reject with tcp reset; }"
    on("mail1", "nft", f"table inet test_check_dns {{ {chain}; }}")
    try:
        yield
    finally:
        on("mail1", "nft", "delete table inet test_check_dns")


def test_differences_are_named_and_published():
    spf = [*internet.published("alpha.test", "TXT"), '"v=spf1 ip4:192.0.2.7 ~all"']
    with internet.records(("alpha.test", "TXT", spf), ("_25._tcp.mail.ha.test", "TLSA", [])):
        code, output = check_dns()
        metrics = scheduled_metrics()
    assert code != 0 and "2 differ and 0 could not be checked" in output, output
    assert 'replace them with "v=spf1 include:mail.ha.test ip4:192.0.2.7 ~all"' in output
    assert "DIFFERS _25._tcp.mail.ha.test (tlsa)" in output
    assert 'ha_mail_dns_differences{kind="spf"} 1.0' in metrics


def test_the_printed_records_pass_while_the_first_mail_server_is_unreachable():
    with ssh_refused_by_mail1():
        code, output = check_dns()
    assert code == 0 and "DNS is right" in output and "NOTE" not in output, output
    assert 'ha_mail_dns_differences{kind="spf"} 0.0' in scheduled_metrics()


def test_a_failing_name_server_is_neither_a_difference_nor_success():
    with internet.failing("_smtp._tls.beta.test"):
        code, output = check_dns("-e", "check_dns_domain=Beta.TEST.")
    assert code != 0 and "UNKNOWN _smtp._tls.beta.test" in output and "DIFFERS" not in output, output
