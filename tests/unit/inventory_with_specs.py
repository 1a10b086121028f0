"""A valid inventory together with the real argument specs of the roles."""

import yaml

from tests.support import ROOT
from tests.unit.plugins.plugin_utils.sample_inventory import good, regroup


def load(path):
    return yaml.safe_load(path.read_text(encoding="utf-8")) or {} if path.exists() else {}


ROLES = sorted(path for path in (ROOT / "roles").iterdir() if path.is_dir())
SPECS = {role.name: load(role / "meta/argument_specs.yml")["argument_specs"] for role in ROLES}
OF_SITES = {
    name: option for entry in ("site", "node") for name, option in SPECS["validate_inventory"][entry]["options"].items()
}
OPTIONS = {
    name: option
    for role, entries in SPECS.items()
    for entry, spec in entries.items()
    if role != "validate_inventory" or entry not in ("site", "node", "lab")
    for name, option in (spec.get("options") or {}).items()
}


def site(**changes):
    """A good inventory as the check gets it, with the specs of our roles; role variables are set by keywords, groups in ``groups``.

    Site variables are in ``values``.
    """
    data = good() | {"site_options": OF_SITES, "role_options": OPTIONS}
    regroup(**changes.pop("groups", {}))(data)
    data["values"].update(changes.pop("values", {}))
    data["role_values"] = [{"variable": name, "host": "", "value": value} for name, value in changes.items()]
    return data
