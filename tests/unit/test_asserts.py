"""What a role asserts about its variables, and so about the inventory, is said by the inventory's check before a host is touched."""

import copy

import jinja2
import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from inventory_with_specs import OPTIONS, ROLES, load, site

from ansible_collections.mail.ha.plugins.plugin_utils._inventory import roles as inventory_roles
from ansible_collections.mail.ha.plugins.plugin_utils._inventory.rules import check_inventory

DEFAULTS = {name: value for role in ROLES for name, value in load(role / "defaults/main.yml").items()}


def said(**changes):
    return "\n".join(item["message"] for item in check_inventory(site(**changes)) if item["severity"] == "error")


TWO = {"mailservers": ["mail1", "mail2"]}
ONE_RUN = "given with -e, for one run"
RULE = {"name": "agent", "protocol": "tcp", "ports": ["9100"], "sources4": ["198.51.100.7"]}
# For each assert what breaks it, with a part of what the check says then; or why the inventory's check is not the one to ask.
ASSERTS = {
    (
        "certificates",
        "Check that the CA key can be read",
    ): "we make that file, and the check reads it; another text in its place is left to the role",
    ("cluster_gate", "Check the name of the node that this is about"): ONE_RUN,
    ("drill", "Check that the ledger has mailboxes to send to"): "a drill asks for it",
    ("drill", "Check that the site allows drills"): "a drill asks for it",
    ("drill", "Check the number of runs"): [({"drill_runs": 0}, "drill_runs: found 0, expected 1 runs, or more")],
    ("drill", "Check that no time is negative"): [({"drill_hold": -1}, "drill_hold: found -1, expected 0 s, or more")],
    ("drill", "Check the type of the ledger's settings"): [
        ({"drill_ledger": "rate=1"}, "drill_ledger: found 'rate=1', expected a mapping")
    ],
    ("drill", "Check that the host that watches from outside exists"): ONE_RUN,
    ("etcd", "Check the list of members"): [
        ({"groups": {"databases": ["mail1", "mail2"]}}, "2 members of etcd (mail1 and mail2), expected an odd number")
    ],
    ("host_firewall", "Refuse rules that do not say what they open"): [
        ({"host_firewall_extra_rules": [RULE | {"name": "agent;"}]}, "[0].name: found 'agent;', expected letters"),
        ({"host_firewall_extra_rules": [RULE | {"ports": []}]}, "[0].ports: found [], expected numbers or ranges"),
        (
            {"host_firewall_extra_rules": [RULE | {"ports": ["http"]}]},
            "[0].ports: found ['http'], expected numbers or ranges",
        ),
        (
            {"host_firewall_extra_rules": [RULE | {"protocol": "vrrp"}]},
            "[0].ports: found ['9100'], expected numbers or ranges",
        ),
        (
            {"host_firewall_extra_rules": [RULE | {"sources4": ["ops1"]}]},
            "[0].sources4: found ['ops1'], expected IPv4 addresses",
        ),
        (
            {"host_firewall_extra_rules": [RULE | {"sources6": ["192.0.2.1"]}]},
            "[0].sources6: found ['192.0.2.1'], expected IPv6 addresses",
        ),
    ],
    ("mail_store", "Check that there are enough members to keep mail safe"): [
        ({"groups": TWO}, "group mailservers: 2 for the mail store's engine glusterfs, expected 3 or more")
    ],
    ("dovecot", "Check the size limits of deleted mail"): [
        ({"dovecot_deleted_limit_mb": -1}, "dovecot_deleted_limit_mb: found -1, expected 0 MB, or more"),
        (
            {"dovecot_deleted_fallback_limit_mb": 0},
            "dovecot_deleted_fallback_limit_mb: found 0, expected 1 MB, or more",
        ),
    ],
    ("mail_store", "Check the limits of the mail disk"): [
        ({"mail_store_reserve_mb": 4}, "mail_store_reserve_mb: found 4, expected 8 MB, or more"),
        ({"mail_store_min_free_percent": 100}, "mail_store_min_free_percent: found 100, expected 99 %, or less"),
    ],
    ("mail_store", "Check the times of the automatic client restart"): [
        ({"mail_store_remedy_after": 5}, "mail_store_remedy_after: found 5, expected 6 s, or more"),
        (
            {"mail_store_remedy_after": 301},
            "mail_store_remedy_after: 301 s, and mail_store_remedy_pause is 300 s, expected no more than that",
        ),
    ],
    ("postfix", "Check the role's variables"): [
        ({"postfix_message_size_limit": 50}, "postfix_message_size_limit: found 50, expected 1048576 bytes"),
        ({"postfix_directory_timeout": 1}, "postfix_directory_timeout: found 1, expected 2 s, or more"),
        ({"postfix_retry_first": 2}, "postfix_retry_first: found 2, expected 3 s, or more"),
        (
            {"postfix_retry_longest": 4},
            "postfix_retry_first: 5 s, and postfix_retry_longest is 4 s, expected no more than that",
        ),
        (
            {"postfix_queue_lifetime": "4"},
            "postfix_queue_lifetime: found '4', expected a number with one of s, m, h, d and w, as in 4d",
        ),
        ({"groups": {"databases": None}}, "group databases: it does not exist"),
    ],
    (
        "postgresql",
        "Check the variables that depend on each other",
    ): "all of it follows from other variables (wiring, objectives)",
    ("prober", "Check the intervals and timeouts of the prober"): [
        ({"prober_interval": 0}, "prober_interval: found 0, expected 1 s, or more")
    ],
    ("acme", "Check the URL of the ACME server"): [
        ({"values": {"mail_acme_directory": "ca.example"}}, "mail_acme_directory: it is no usable URL")
    ],
    ("clamav", "Check the signatures of the inventory"): [
        ({"clamav_signatures": ["Name:0:*:xyz"]}, "clamav_signatures: found 'Name:0:*:xyz', expected the form"),
        ({"clamav_freshclam": False}, "clamav_signatures: found none"),
    ],
    ("valkey", "Refuse limits that Valkey cannot work with"): [
        ({"valkey_max_memory_mib": 15}, "valkey_max_memory_mib: found 15, expected 16 MiB, or more"),
        ({"valkey_down_after_ms": 3}, "valkey_down_after_ms: found 3, expected 1000 ms, or more"),
    ],
    ("unbound", "Check the settings of Unbound"): [
        ({"unbound_private_zones": ["lan"], "values": {"mail_nameservers": []}}, "set mail_nameservers"),
        ({"unbound_trust_anchor": ". DS 1 13 2 ab", "unbound_recursion": True}, "set unbound_root_servers"),
    ],
}


def names(value):
    """Variables in conditions, or in the templates of a value."""
    if isinstance(value, (list, tuple)):
        return set().union(*map(names, value))
    if isinstance(value, dict):
        return names(list(value.values()))
    if not isinstance(value, str):
        return set()
    tree = jinja2.Environment().parse(value if "{{" in value or "{%" in value else "{{ " + value + " }}")
    return {node.name for node in tree.find_all(jinja2.nodes.Name)} - {"lookup", "query", "item", "omit"}


def tasks(entries, variables):
    """All tasks of a file, those in blocks too, with the variables around them."""
    for task in entries or []:
        inner = {**variables, **(task.get("vars") or {})}
        yield task, inner
        for part in ("block", "rescue", "always"):
            yield from tasks(task.get(part), inner)


def about_variables():
    """``(role, task)`` of the asserts for which nobody has to ask a node."""
    for role in ROLES:
        own = load(role / "vars/main.yml")
        for path in sorted((role / "tasks").rglob("*.yml")):
            for task, variables in tasks(load(path), own):
                test = next(
                    (task[name] for name in ("ansible.builtin.assert", "ansible.builtin.fail") if name in task), None
                )
                if test is None or ("that" not in test and "when" not in task):  # a rescue ends with the reason
                    continue
                used = names([test.get("that", []), task.get("when", [])]) | texts(task.get("loop"))
                seen = set()
                while found := {name for name in used - seen if name in variables}:
                    seen |= found
                    used = used.union(*(texts(variables[name]) for name in found))
                if used - seen - {"groups", "inventory_hostname"} <= OPTIONS.keys():
                    yield role.name, task["name"]


def texts(value):
    """Variables in the templates of a value; a text without any is no condition."""
    if isinstance(value, (list, dict)):
        return set().union(*map(texts, value.values() if isinstance(value, dict) else value))
    return names(value) if isinstance(value, str) and ("{{" in value or "{%" in value) else set()


def test_every_assert_about_variables_is_known():
    found = set(about_variables())
    assert not found - set(ASSERTS), (
        "teach them to plugin_utils/_inventory/roles.py, and add what breaks them to ASSERTS"
    )
    assert not set(ASSERTS) - found, "no role has them any more; remove them from ASSERTS"


SPOILT = [
    pytest.param(changes, words, id=f"{role}: {words[:40]}")
    for (role, _task), broken in ASSERTS.items()
    if isinstance(broken, list)
    for changes, words in broken
]


@pytest.mark.parametrize("changes, words", SPOILT)
def test_the_check_says_it_first(changes, words):
    assert words in said(**changes)


VALUES = [
    None,
    True,
    False,
    0,
    5,
    1.5,
    "",
    "x",
    "5",
    "5.5",
    "yes",
    "a b",
    [],
    [1],
    ["x"],
    [{}],
    {},
    {"a": 1},
    {"b": None},
    [{"a": 1}],
    [{"a": "x"}],
]
KINDS = [
    {"type": "str", "choices": ["a", "off"]},
    {"type": "list", "elements": "int"},
    {"type": "list", "elements": "str", "choices": ["x", "y"]},
    {"type": "dict", "options": {"a": {"type": "int", "required": True}}},
    {"type": "list", "elements": "dict", "options": {"a": {"type": "int"}}},
    *(
        {"type": kind, "default": value}
        for kind, value in {"int": 1, "float": 1.0, "bool": True, "list": ["x"], "dict": {"a": 1}, "path": "/x"}.items()
    ),
]


def ansible_refuses(option, value):
    try:
        return bool(
            ArgumentSpecValidator({"x": copy.deepcopy(option)}).validate({"x": copy.deepcopy(value)}).error_messages
        )
    except TypeError:  # a number where a mapping with keys is wanted
        return True


@pytest.mark.parametrize("option", KINDS, ids=str)
def test_what_ansible_refuses_for_a_role_is_refused_here(option):
    for value in VALUES:
        data = site(postfix_x=value)
        data["role_options"] = {"postfix_x": option}
        assert not ansible_refuses(option, value) or any(
            item["variable"].startswith("postfix_x") for item in check_inventory(data)
        ), value


def test_what_is_right_is_left_alone():
    right = {
        "host_firewall_extra_rules": [RULE, {"name": "vrrp", "protocol": "vrrp"}],
        "postfix_queue_lifetime": "4d",
        "mail_store_remedy_after": 60,
    }
    assert said(**right) == ""
    assert said(groups=TWO, mail_store_engine="mounted") == ""
    assert said(groups=TWO, mail_store_strategy="replicated") == ""


def test_two_copies_need_two_mailservers_and_a_word_for_all_hosts():
    assert "group mailservers: 1 where mail_store_strategy is replicated, expected 2 or more" in said(
        groups={"mailservers": ["mail1"]}, mail_store_strategy="replicated"
    )
    data = site()
    data["role_values"] = [{"variable": "mail_store_strategy", "host": "mail1", "value": "replicated"}]
    assert any(
        "mail_store_strategy" in item["message"] and "expected once for all" in item["message"]
        for item in check_inventory(data)
    )


def test_what_was_stored_a_moment_ago_needs_copies_of_accepted_mail():
    def warned(**objectives):
        data = site(mail_store_strategy="replicated")
        data["values"] = data["values"] | {"mail_objectives": {"rpo": objectives}}
        return [item["message"] for item in check_inventory(data) if "rpo.mailbox" in item["message"]]

    assert "set mail_objectives.rpo.queue to 0, or this to 1" in "".join(warned())
    assert warned(queue=0) == warned(mailbox=1) == []


def test_mailboxes_move_from_a_shared_store_to_another_directory():
    assert said(mail_store_next_path="/srv/mailboxes") == ""
    assert said(mail_store_next_path="/srv/mailboxes", groups=TWO, mail_store_engine="mounted") == ""
    assert "expected a strategy shared, from which the mailboxes move" in said(
        mail_store_next_path="/srv/mailboxes", mail_store_strategy="replicated"
    )
    for wrong in ("/srv/mail", "/srv/mail/new", "/srv", "/srv/mail/", "mailboxes"):
        assert "expected a directory on the mailservers' own disks, outside of /srv/mail" in said(
            mail_store_next_path=wrong
        ), wrong
    assert "outside of /mnt/mail" in said(mail_store_next_path="/mnt/mail/x", mail_store_path="/mnt/mail")


def test_defaults_that_are_compared_are_those_of_the_roles():
    for lesser, low, greater, high in inventory_roles.ORDER:
        assert (low, high) == (DEFAULTS[lesser], DEFAULTS[greater])
    assert {
        *inventory_roles.LEAST,
        *inventory_roles.MEASURES,
        *inventory_roles.POSTFIX_TIMES,
        inventory_roles.ENGINE,
        inventory_roles.RULES,
    } <= OPTIONS.keys()
    assert DEFAULTS[inventory_roles.ENGINE] == inventory_roles.USUAL_ENGINE
    assert DEFAULTS[inventory_roles.PLACE] == inventory_roles.USUAL_PLACE


def test_every_size_and_time_is_known():
    """So that a number without a unit is told: a default that has one says how it is written."""
    measures = {
        name
        for name in OPTIONS
        for value in [DEFAULTS.get(name, OPTIONS[name].get("default"))]
        if isinstance(value, str) and inventory_roles._MEASURE.fullmatch(value)
    }
    assert len(measures) > 10
    assert {name for name in measures if not inventory_roles.measure(name, OPTIONS[name])} - set(
        inventory_roles.POSTFIX_TIMES
    ) == set()


@pytest.mark.parametrize("value", [64, "64"])
@pytest.mark.parametrize("name", ["postgresql_shared_buffers", "directory_reader_timeout", "base_journal_max_use"])
def test_a_number_without_its_unit(name, value):
    warnings = [item["message"] for item in check_inventory(site(**{name: value})) if item["severity"] == "warning"]
    assert len(warnings) == 1 and f"{name}: found 64 without a unit, expected one, as in " in warnings[0]
