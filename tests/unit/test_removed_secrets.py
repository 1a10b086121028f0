"""remove-node.yml must know every secret file of the roles."""

import fnmatch

import yaml

from tests.support import ROOT

VARIABLES = {
    "{{ __certificates_dir }}": "/etc/ha-mail/tls",
    "{{ __dns_check_key_file }}": "/etc/ha-mail/dns-check-spamhaus.key",
    "{{ __monitoring_directory }}": "/etc/ha-mail/monitoring",
    "{{ __webmail_directory }}": "/etc/ha-mail/webmail",
}


def entries(data):
    if isinstance(data, dict):
        yield from data.get("mail.ha.deploy", {}).get("files", [])
        data = list(data.values())
    for item in data if isinstance(data, list) else ():
        yield from entries(item)


def secret_paths():
    for file in ROOT.glob("roles/*/tasks/*.yml"):
        for entry in entries(yaml.safe_load(file.read_text())):
            if isinstance(entry, dict) and entry.get("secret") is True:
                path, names = entry["path"], entry.get("template") or entry.get("src")
                for variable, value in VARIABLES.items():
                    path = path.replace(variable, value)
                names = [names] if isinstance(names, str) else names
                yield from [path + name.removesuffix(".j2") for name in names] if path.endswith("/") else [path]


def test_a_removed_node_loses_every_file_that_a_role_marks_as_secret():
    patterns = yaml.safe_load((ROOT / "playbooks/tasks/delete-secrets.yml").read_text())[0]["vars"]["__delete_secrets"]
    patterns += ["/etc/ha-mail/overlay/wireguard.conf"]
    found = set(secret_paths())
    assert len(found) > 20
    assert not [
        path
        for path in sorted(found)
        if not any(fnmatch.fnmatchcase(path, p) or path.startswith(f"{p}/") for p in patterns)
    ]
