"""ansible-core 2.22 masks each value of a role's no_log option in all later output, even a host name or a digit."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
ONLY_CREDENTIALS = {
    "postfix_directory_further_logins",
    "valkey_further_passwords",
    "backup_places.environment",
    "floating_address_secrets",
    "postsrsd_secrets",
    "rspamd_dkim_keys",
}


def masked_structures(spec: dict[str, Any], prefix: str = "") -> Iterator[str]:
    for name, option in (spec.get("options") or {}).items():
        if option.get("no_log") and option.get("type", "str") != "str":
            yield prefix + name
        yield from masked_structures(option, f"{prefix}{name}.")


def test_only_credentials_are_masked() -> None:
    found = {
        name
        for path in ROOT.glob("roles/*/meta/argument_specs.yml")
        for entry, spec in yaml.safe_load(path.read_bytes())["argument_specs"].items()
        # Only the inventory check reads that one.
        if (path.parts[-3], entry) != ("validate_inventory", "site")
        for name in masked_structures(spec)
    }
    assert found == ONLY_CREDENTIALS, "list an option with other values in _CONTAIN_SECRETS of _inventory/variables.py"
