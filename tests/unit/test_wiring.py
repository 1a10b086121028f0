"""What playbooks/group_vars set is either a setting of the site or says itself what it is derived from."""

import pathlib
import re

import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.wiring import inputs

ROOT = pathlib.Path(__file__).resolve().parents[2]
GROUP_VARS = ROOT / "playbooks/group_vars/all"
VARIABLES = {
    name: value
    for path in GROUP_VARS.rglob("*.yml")
    for name, value in yaml.safe_load(path.read_text(encoding="utf-8")).items()
}
SETTABLE = VARIABLES["__settable"]
OPTIONS = {
    name
    for path in ROOT.glob("roles/*/meta/argument_specs.yml")
    for spec in yaml.safe_load(path.read_text(encoding="utf-8"))["argument_specs"].values()
    for name in spec.get("options") or {}
}
WIRED = {
    name
    for path in (GROUP_VARS / "wiring").glob("*.yml")
    for name in yaml.safe_load(path.read_text(encoding="utf-8"))
    if not name.startswith("__")
}


def test_settings_are_inputs_of_roles():
    assert set(SETTABLE) <= WIRED & OPTIONS
    assert set(SETTABLE.values()) <= {"all", "databases", "loadbalancers", "mailservers", "host"}


def test_what_is_made_here_can_be_set():
    """A password that is made, and not taken from elsewhere, has nothing that the site could change instead."""
    texts = {name: str(VARIABLES[name]) for name in WIRED}
    made = {name for name, text in texts.items() if text.count("mail.ha.secret") > text.count("optional=true")}
    assert made - set(SETTABLE) == set()


def test_everything_else_names_what_it_is_derived_from():
    sources = {name: inputs(name, VARIABLES, SETTABLE) for name in WIRED - set(SETTABLE)}
    assert [name for name, found in sources.items() if not found] == []
    known = OPTIONS | {
        "ledger_accounts",
        "ledger_from",
        "roll_from",
        "remove_node_leaving",
        "return_seats",
        "the groups of the inventory",
        "the name of the host",
    }
    assert {name: found for name, found in sources.items() if set(found) - known} == {}
    assert sources["base_nameservers"] == ["mail_nameservers"]
    assert sources["dovecot_directory_password"] == ["directory_reader_password"]
    assert sources["haproxy_connect_timeout"] == ["mail_objectives"]
    assert sources["etcd_members"] == ["mail_internal_domain", "the groups of the inventory"]
    assert sources["postgresql_port"] == ["mail_services", "mail_further_services", "mail_cluster_ports"]
    assert sources["base_hostname"] == ["the name of the host"]


def test_lists_keep_their_order():
    """difference, intersect and union give another order in each run (they are sets), and who comes first holds an address."""
    found = [
        f"{path.name}: {line.strip()}"
        for path in GROUP_VARS.rglob("*.yml")
        for line in path.read_text(encoding="utf-8").splitlines()
        if re.search(r"\b(difference|intersect|union)\(", line) and not re.search(r"\| (length|sort|first)\b", line)
    ]
    assert found == []
