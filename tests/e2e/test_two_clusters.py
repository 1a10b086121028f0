"""Internet mail across a switch, and power cuts at a second site that is a full cluster, on the lab two-clusters.

Each test first makes the site active that it needs, so any can run alone. In this order, none has to switch for that.
"""

import time
from collections.abc import Iterator

import pytest

from tests.support import nodes
from tests.support.lab import internet
from tests.support.lab.forwards import SERVICE_NAME, TARGET, Mail
from tests.support.lab.ledger import ledger, wait_between_outbound_messages
from tests.support.lab.two_clusters import MX_NAMES, SETTLE_SECONDS, Clusters, publish_dns
from tests.support.lab.two_sites import run
from tests.support.mail import new_mark, stored, submit
from tests.support.waiting import wait_for
from tests.torture.lab import Node, in_parallel

SENDER = "shop@foreign.test"
# The ledger sends to foreign.test, so a failure of this domain defers only the tests' own mail.
DEFERRING_DOMAIN = "plain.test"
PUBLIC_CA = "/var/lib/lab-internet/root.crt"
# rto.site of the lab's inventory. Without a witness, nobody is served until the operator's command has ended.
SITE_RTO_SECONDS = 900


@pytest.fixture(name="clusters", scope="module")
def fixture_clusters() -> Iterator[Clusters]:
    """Fails if both sites were ever active at once."""
    clusters, complaints = Clusters(), list[str]()
    clusters.start_sampling(complaints.append)
    yield clusters
    clusters.stop_sampling()
    assert complaints == []


def send_out(user: str, node: Node, recipient: str) -> str:
    """Submit a message at a node, and return its subject."""
    mark = new_mark()
    reply = submit(internet.compose(user, recipient, mark), user, recipient, node=node.name)
    assert reply.startswith("250"), f"{node.name}: {reply}"
    return mark


def assert_authenticated(mark: str, senders: list[Node]) -> None:
    """The message has arrived once, from one of these nodes, and a strict provider would accept it."""
    found = internet.wait_for(mark, seconds=90)
    assert found.helo.partition(".")[0] in [node.name for node in senders]
    assert (found.spf, found.dmarc, found.refusal) == ("pass", "pass", ""), found.helo
    assert ("beta.test", "pass") in [(one["domain"], one["result"]) for one in found.dkim], found.helo


def receive(user: str, server: str, headers: bytes = b"") -> str | int:
    """The folder that a message from outside ends up in, or the code of its refusal."""
    mark = new_mark()
    code, _text = internet.send(
        internet.sign(headers + internet.compose(SENDER, user, mark)), SENDER, user, server=server
    )
    return stored(user, mark)[0] if code == 250 else code


def queue_entries(among: list[Node], recipient: str) -> list[str]:
    return [line for node in among for line in node.run("postqueue", "-j").splitlines() if recipient in line]


def defer(user: str, node: Node) -> tuple[str, str]:
    """While DEFERRING_DOMAIN fails: the subject and the recipient of a message that this node could not deliver."""
    time.sleep(internet.TTL_SECONDS + 1)  # the node may have cached the domain's records
    recipient = f"{new_mark()}@{DEFERRING_DOMAIN}"
    mark = send_out(user, node, recipient)
    wait_for(lambda: "delay_reason" in "".join(queue_entries([node], recipient)), 90, "a deferral", interval=2)
    return mark, recipient


def assert_delivered_once(clusters: Clusters, mark: str, recipient: str, senders: list[Node]) -> None:
    """It is counted when no queue of either site has it any more, so that no second copy can follow."""

    def has_left() -> bool:
        holders = [node for node in clusters.lab.mailservers if queue_entries([node], recipient)]
        for node in holders:
            node.run("postqueue", "-f")
        return not holders

    wait_for(has_left, SETTLE_SECONDS, lambda: queue_entries(clusters.lab.mailservers, recipient), interval=5)
    assert_authenticated(mark, senders)


def test_srs_addresses_and_deferred_mail_outlast_a_planned_switch(clusters: Clusters) -> None:
    site_a, site_b = clusters.site_a, clusters.site_b
    clusters.start_from(site_a)
    with clusters.new_account() as user, ledger("planned-switch"):
        forwarded = Mail().send("mail1")
        forwarded.assert_forwarded()
        with internet.failing(DEFERRING_DOMAIN):
            mark, recipient = defer(user, site_a.nodes[0])
            clusters.switch_as_planned(site_b)
            assert not internet.arrived(mark)
        assert_delivered_once(clusters, mark, recipient, site_a.nodes)
        for mx_name in MX_NAMES.values():
            bounce = Mail()
            reply = internet.send(bounce.content, "", forwarded.arrival().sender, server=mx_name)
            assert reply[0] == 250, (mx_name, reply)
            returned = bounce.arrival()
            assert (returned.sender, returned.recipient) == ("", forwarded.author), mx_name
    clusters.wait_until_healthy(site_b, site_a)


def test_both_sites_filter_sign_and_forward_while_site_b_is_active(clusters: Clusters) -> None:
    clusters.start_from(clusters.site_b)
    with clusters.new_account() as user, ledger("internet-mail"):
        for mx_name in MX_NAMES.values():
            fates = [receive(user, mx_name, spam) for spam in (b"", b"X-Lab-Spam: yes\r\n", b"X-Lab-Spam: certain\r\n")]
            assert fates == ["INBOX", "Junk", 554], mx_name
        for node in clusters.lab.mailservers:
            assert_authenticated(send_out(user, node, TARGET), [node])
        for node in ("far1", "mail1"):
            Mail().send(node).assert_forwarded()


def assert_publicly_trusted(address: str, port: int, name: str, *options: str) -> None:
    verify = ("-CAfile", PUBLIC_CA, "-no-CApath", "-no-CAstore", "-verify_return_error", "-verify_hostname", name)
    connect = ("-connect", f"{address}:{port}", "-servername", name, *options)
    result = nodes.run("outside", "openssl", "s_client", *connect, *verify, check=False)
    assert "Verification: OK" in result.stdout and f"Verified peername: {name}" in result.stdout, result.describe()


def test_both_sites_have_public_certificates(clusters: Clusters) -> None:
    clusters.start_from(clusters.site_b)
    # The service's name leads to site_b now, which has to answer the challenges for the passive site too.
    renew = ("/usr/local/lib/ha-mail/acme", "renew", "--force", "service")
    for output in in_parallel(lambda name: nodes.run(name, *renew, check=False, timeout=300).output, ["far1", "mail1"]):
        assert "installed service" in output, output
    for site in (clusters.site_a, clusters.site_b):
        mx_name, certificate = MX_NAMES[site.name], "/etc/ha-mail/tls/service.crt"
        # The load balancers choose a node, so each one's file is checked too.
        for node in clusters.mailservers[site.name]:
            for name in (SERVICE_NAME, mx_name):
                node.run("openssl", "verify", "-verify_hostname", name, "-untrusted", certificate, certificate)
        for address in site.addresses:
            assert_publicly_trusted(address, 25, mx_name, "-starttls", "smtp")
            assert_publicly_trusted(address, 993, SERVICE_NAME)
            assert_publicly_trusted(address, 443, "mta-sts.alpha.test")


def test_both_sites_find_their_dns_records_after_the_switch(clusters: Clusters) -> None:
    clusters.start_from(clusters.site_b)
    time.sleep(internet.TTL_SECONDS + 1)  # the nodes may have cached the former records
    for site in MX_NAMES:
        run(f"{site} mail.ha.check_dns")


def test_the_database_leader_of_site_b_loses_power(clusters: Clusters) -> None:
    site_a, site_b = clusters.site_a, clusters.site_b
    clusters.start_from(site_b)
    before, after = (f"{new_mark()}@beta.test" for _ in range(2))
    with clusters.new_account() as user, ledger("leader-power-cut"):
        leader, epoch = clusters.leader(site_b), clusters.record()["epoch"]
        clusters.lab.save_log(leader)
        wait_between_outbound_messages("leader-power-cut")
        clusters.add_alias(before, user)
        clusters.cut_power([leader])
        clusters.add_alias(after, user)
        # At site_a this shows that the standby cluster follows the new leader.
        clusters.wait_for_alias(after)
        leader.start()
        site_b.wait_for("active")
        clusters.wait_until_healthy(site_b)
        for alias in (before, after):
            clusters.wait_for_alias(alias)
    clusters.wait_until_current(SETTLE_SECONDS)
    assert clusters.record()["epoch"] == epoch
    clusters.wait_until_healthy(site_a)


def test_site_b_loses_power_and_rejoins(clusters: Clusters) -> None:
    site_a, site_b = clusters.site_a, clusters.site_b
    clusters.start_from(site_b)
    with clusters.new_account() as user, ledger("site-power-cut", gap_seconds=SITE_RTO_SECONDS):
        with internet.failing(DEFERRING_DOMAIN):
            mark, recipient = defer(user, site_b.nodes[0])
            in_parallel(clusters.lab.save_log, site_b.nodes)
            wait_between_outbound_messages("site-power-cut")
            clusters.cut_power(site_b.nodes)
            began = time.monotonic()
            run("site_a mail.ha.switch_site -e to=site_a -e confirm=site_b")
            print(f"\nThe switch after the power cut took {time.monotonic() - began:.0f} s.")
            publish_dns(site_a)
            site_a.wait_for("active")
            survivors = clusters.mailservers["site_a"]
            wait_for(lambda: queue_entries(survivors, recipient), 60, "the replay of site_b's queue", interval=2)
            alias = f"{new_mark()}@beta.test"
            clusters.add_alias(alias, user)
            assert receive(user, MX_NAMES["site_a"]) == "INBOX"

            in_parallel(Node.start, site_b.nodes)
            clusters.leader(site_b)
            site_b.wait_for("closed")
            run("site_a mail.ha.rejoin_site -e site=site_b")
        clusters.wait_until_current(SETTLE_SECONDS)
        clusters.wait_for_alias(alias)
        assert_delivered_once(clusters, mark, recipient, site_a.nodes)
    clusters.wait_until_healthy(site_b, site_a)
