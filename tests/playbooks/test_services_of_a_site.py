"""One entry in an inventory is a service everywhere: at the balancers, on the mailservers, in both firewalls and where certificates are asked for."""

from __future__ import annotations

import json
import re

import pytest
import yaml

from tests.support import ROOT
from tests.support.sites import Site, words

FURTHER = [
    {"name": "submissions_2525", "port": 2525, "protocol": "submission", "tls": "implicit"},
    {
        "name": "imap_office",
        "port": 143,
        "protocol": "imap",
        "tls": "starttls",
        "from": ["admin", "192.0.2.128/25"],
        "limit": {"per_minute": 30, "burst": 30},
        "balance": "roundrobin",
        "idle": "1h",
        "check_certificate": False,
    },
]
TEMPLATES = {
    "haproxy": "haproxy.cfg",
    "postfix": "master.cf",
    "dovecot": "dovecot.conf",
    "host_firewall": "host-firewall.nft",
}
ROLES = {"lb-a1": ["haproxy", "host_firewall"], "mail-a1": ["postfix", "dovecot", "host_firewall"]}


class Rendered:
    """What nodes of the example would get: real wiring, specs, defaults and templates, but files in a directory of the test."""

    def __init__(self, directory, **variables):
        self.directory = directory
        site = Site("example", directory)
        (directory / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
        for role, name in TEMPLATES.items():
            (directory / "roles" / role / "tasks").mkdir(parents=True)
            for part in ("defaults", "vars", "meta", "templates"):
                if (ROOT / "roles" / role / part).exists():
                    (directory / "roles" / role / part).symlink_to(ROOT / "roles" / role / part)
            task = {
                "ansible.builtin.template": {
                    "src": f"{name}.j2",
                    "dest": f"{directory}/{{{{ inventory_hostname }}}}.{name}",
                    "mode": "0600",
                }
            }
            (directory / "roles" / role / "tasks/main.yml").write_text(yaml.safe_dump([task]), encoding="utf-8")
        here = {
            "connection": "local",
            "gather_facts": False,
            "vars": {"ansible_python_interpreter": "{{ ansible_playbook_python }}"},
        }
        asked = {
            "service": "{{ __service_endpoints }}",
            "seats": "{{ __seat_endpoints }}",
            "policy": "{{ __firewall_policy }}",
            "ports": "{{ mail_ports }}",
        }
        playbook = directory / "render.yml"
        playbook.write_text(
            yaml.safe_dump(
                [{"hosts": host, "roles": roles, **here} for host, roles in ROLES.items()]
                + [
                    {
                        "hosts": "lb-a1",
                        "tasks": [
                            {
                                "ansible.builtin.copy": {
                                    "content": "{{ asked | to_json }}",
                                    "dest": f"{directory}/asked.json",
                                    "mode": "0600",
                                },
                                "vars": {"asked": asked},
                            }
                        ],
                        **here,
                    }
                ]
            ),
            encoding="utf-8",
        )
        done = site.play_forked(playbook, "-e", json.dumps(variables))
        assert done.returncode == 0, done.stdout
        assert not site.touched.exists()
        self.asked = json.loads((directory / "asked.json").read_text(encoding="utf-8"))

    def text(self, name):
        """A rendered file, as host.name."""
        return (self.directory / name).read_text(encoding="utf-8")

    def section(self, name, begin, end=r"\n(?=\S)"):
        """The part of a file from a pattern up to another."""
        found = re.search(rf"^{begin}.*?(?:{end}|\Z)", self.text(name), re.DOTALL | re.MULTILINE)
        return found[0] if found else None

    def let_in(self, host, port):
        """Rules by which the packet filter of a host lets in to a port."""
        return [
            line
            for line in self.text(f"{host}.host-firewall.nft").splitlines()
            if re.search(rf"tcp dport .*\b{port}\b.* accept", line)
        ]


@pytest.fixture(name="changed", scope="module")
def fixture_changed(tmp_path_factory):
    return Rendered(tmp_path_factory.mktemp("changed"), mail_further_services=FURTHER, mail_services_off=["pop3s"])


def test_ours_are_there_in_their_order_and_the_further_ones_after_them(changed):
    assert re.findall(r"^frontend (\w+)", changed.text("lb-a1.haproxy.cfg"), re.MULTILINE) == [
        "status",
        "smtp",
        "submissions",
        "submission",
        "imaps",
        "sieve",
        "submissions_2525",
        "imap_office",
    ]
    assert changed.asked["service"] == [
        {"port": 10025, "starttls": "smtp", "proxy": True},
        {"port": 10465, "proxy": True},
        {"port": 10587, "starttls": "smtp", "proxy": True},
        {"port": 10993, "proxy": True},
        {"port": 14190, "starttls": "sieve", "proxy": True},
        {"port": 12525, "proxy": True},
    ]
    assert changed.asked["seats"] == [{"port": 993}, {"port": 4190, "starttls": "sieve"}, {"port": 2424}]


def test_a_further_port_arrives_everywhere(changed):
    balancer = changed.text("lb-a1.haproxy.cfg")
    assert (
        "    bind 203.0.113.101:2525 transparent" in balancer
        and "    bind [2001:db8:a:1::102]:2525 transparent" in balancer
    )
    assert re.search(r"^    server mail-a1 \S+:12525 track health_submission/mail-a1$", balancer, re.MULTILINE)
    entry = changed.section("mail-a1.master.cf", "12525 inet .* smtpd$")
    assert (
        "-o smtpd_tls_wrappermode=yes" in entry
        and "-o smtpd_sasl_auth_enable=yes" in entry
        and "-o syslog_name=postfix/submissions_2525" in entry
    )
    assert changed.let_in("lb-a1", 2525) and changed.let_in("mail-a1", 12525)
    rules = [rule for rule in changed.asked["policy"]["rules"] if "2525" in rule["ports"]]
    assert "wan" in {rule["from"] for rule in rules} and {rule["to"] for rule in rules} == {"service"}
    assert all(
        rule["name"] == "mail for clients" and rule["limit"] == {"per_minute": 240, "burst": 400} for rule in rules
    )
    assert changed.asked["ports"]["submissions_2525"] == 2525


def test_what_differs_from_the_usual_arrives_too(changed):
    backend = changed.section("lb-a1.haproxy.cfg", "backend imap_office$", r"\n\n")
    assert (
        "    balance roundrobin\n    timeout server 1h\n" in backend
        and ":10143 track health_dovecot/mail-a1" in backend
    )
    listener = changed.section("mail-a1.dovecot.conf", "  inet_listener proxied_imap_office ", "}")
    assert "port = 10143\n" in listener and "ssl = no\n" in listener and "haproxy = yes\n" in listener
    # With a port that is not the client's, Dovecot would pass the session on to itself for ever.
    assert "WHEN 'sieve' THEN '4190'" in changed.text(
        "mail-a1.dovecot.conf"
    ) and "WHEN 'imap' THEN" not in changed.text("mail-a1.dovecot.conf")
    # Only the administrators (198.51.100.0/24) and the office.
    (rule,) = changed.let_in("lb-a1", 143)
    index = re.search(r" ip saddr @from4_(\d+) ", rule)[1]
    assert "elements = { 198.51.100.0/24, 192.0.2.128/25 }" in changed.section(
        "lb-a1.host-firewall.nft", f"    set from4_{index} ", "\n    }"
    )
    rules = [rule for rule in changed.asked["policy"]["rules"] if "143" in rule["ports"]]
    assert {rule["name"] for rule in rules} == {"imap_office for clients"} and {
        rule["limit"]["burst"] for rule in rules
    } == {30}
    assert {source for rule in rules for family in rule["families"] for source in family["sources"]} == {
        "198.51.100.0/24",
        "192.0.2.128/25",
    }


def test_what_is_switched_off_is_nowhere(changed):
    assert "pop3s" not in changed.text("lb-a1.haproxy.cfg")
    dovecot = changed.text("mail-a1.dovecot.conf")
    assert (
        "\nprotocols = imap lmtp sieve\n" in dovecot
        and "pop3-login" not in dovecot
        and "995" not in dovecot.replace("THEN '995'", "")
    )
    for host in ROLES:
        assert not changed.let_in(host, 995) and not changed.let_in(host, 10995)
    assert not [rule for rule in changed.asked["policy"]["rules"] if "995" in rule["ports"]]


def test_a_bad_entry_is_refused_before_any_host_is_touched(tmp_path):
    site = Site("example", tmp_path)
    with site.file("group_vars/all/site.yml").open("a", encoding="utf-8") as file:
        yaml.safe_dump(
            {
                "mail_services_off": ["imaps"],
                "mail_further_services": [FURTHER[0] | {"port": 993}, FURTHER[1] | {"protocol": "http"}],
            },
            file,
        )
    run = site.check()
    assert run.returncode == 2 and not site.touched.exists()
    text = words(run)
    assert "The inventory has 3 errors; no host was touched." in text
    assert (
        "mail_services_off: found 'imaps', by which the cluster judges its health, expected only pop3s and sieve;"
        in text
    )
    assert (
        "mail_further_services (submissions_2525).port: 993 belongs to imaps, expected a port that nothing else has; choose a free one."
        in text
    )
    assert (
        "(imap_office).protocol: found 'http', expected one of smtp, submission, imap, pop3 and sieve; choose one of them."
        in text
    )
