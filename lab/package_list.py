"""Print the Debian packages that the roles install (`<role>_packages` in their defaults), for the image's apt cache."""

import pathlib

import yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent


def packages():
    """Return the sorted package names of all roles and drills, and those of the lab's own hosts and tests."""
    names = set()
    for path in (ROOT / "roles").glob("*/defaults/main.yml"):
        defaults = yaml.safe_load(path.read_text()) or {}
        names.update(defaults.get(f"{path.parent.parent.name}_packages") or [])
    for path in (ROOT / "roles/drill/vars/faults").glob("*.yml"):
        names.update(yaml.safe_load(path.read_text()).get("__drill_packages") or [])
    lab = yaml.safe_load((ROOT / "lab/vars.yml").read_text())
    names.update(lab["lab_outside_packages"] + lab["lab_internet_packages"] + lab["lab_test_packages"])
    names.update(lab["lab_site_dns_packages"])
    return sorted(names)


if __name__ == "__main__":
    print(" ".join(packages()))
