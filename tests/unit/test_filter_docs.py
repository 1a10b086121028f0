"""Every filter is either meant for users, or marked as internal in its documentation."""

import importlib
import pathlib

import yaml

FILTERS = pathlib.Path(__file__).resolve().parents[2] / "plugins/filter"
NOTE = "Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own."
PUBLIC = {
    "directory_errors",
    "dovecot_password",
    "drift_report",
    "firewall_lines",
    "firewall_policy",
    "firewall_text",
    "health_checks",
    "mail_trace",
    "objectives",
    "seats_from",
    "spof_report",
    "vips_at",
}


def filter_names():
    modules = (
        importlib.import_module(f"ansible_collections.mail.ha.plugins.filter.{path.stem}")
        for path in FILTERS.glob("[!_]*.py")
    )
    return {name for module in modules for name in module.FilterModule().filters()}


def notes(name):
    return yaml.safe_load((FILTERS / f"{name}.yml").read_text(encoding="utf-8"))["DOCUMENTATION"].get("notes", [])


def test_each_filter_is_either_public_or_marked_as_internal():
    unmarked = {name for name in filter_names() if NOTE not in notes(name)}
    assert unmarked == PUBLIC, f"list a filter in PUBLIC, or add this to the notes of its documentation: {NOTE}"
