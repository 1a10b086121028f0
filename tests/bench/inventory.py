"""CPU time and memory of the control node for a large site, without nodes.

    tools/run python tests/bench/inventory.py [MAILSERVERS:ACCOUNTS ...]     5:10000 and 50:100000 by default

Each site is the example inventory with other mail servers, four seats for each, and other accounts. The exit
code is 1 if the check of the example inventory itself takes 5 s of CPU time or more.
"""

import ipaddress
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

from tests.support import ROOT, playbooks

NETWORK = ipaddress.ip_network("198.18.0.0/22")
SEATS_PER_SERVER, ACCOUNTS_PER_DOMAIN = 4, 1000
WIRING = """
- hosts: {hosts}
  gather_facts: false
  tasks:
    - ansible.builtin.assert:
        that: query('vars', *query('varnames', '{names}')) | to_json | length > 1000
        quiet: true
"""
EXAMPLE_AIM_SECONDS = 5
STEPS = {
    "placement": WIRING.format(hosts="mail1", names="^__seats$"),
    "wiring of one mail server": WIRING.format(
        hosts="mail1", names="^(dovecot|postfix|replicator|queue_journal|keepalived|host_firewall)_(?!.*pass)"
    ),
}


def rewrite(path, change):
    path.write_text(yaml.safe_dump(change(yaml.safe_load(path.read_text()))))


def write_site(directory, servers, accounts):
    shutil.copytree(ROOT / "inventories/example", directory)
    names = [f"mail{number + 1}" for number in range(servers)]

    def hosts(inventory):
        groups = inventory["all"]["children"]
        kept = {name: host for name, host in groups["site_a"]["hosts"].items() if name[:2] in ("lb", "db", "op")}
        groups["site_a"]["hosts"] = {
            name: {"mail_address": str(NETWORK[1 + at]), "mail_rack": f"r{at % 3}"}
            for at, name in enumerate([*kept, *names])
        }
        groups["mailservers"]["hosts"] = {name: {} for name in names}
        del groups["firewalls"]
        return inventory

    def site(variables):
        variables = {name: value for name, value in variables.items() if not name.startswith("mail_firewall")}
        return variables | {
            "mail_networks": [{"name": "service", "cidr": str(NETWORK)}],
            "mail_nameservers": ["192.0.2.53", "192.0.2.54"],
            "mail_expected_accounts": accounts,
            "mail_service_vips": [
                {"name": f"vip{at}", "address": str(NETWORK[300 + at]), "vrid": at, "prefers": f"lb-a{at}"}
                for at in (1, 2)
            ],
            "mail_seats": [
                {"name": f"seat{at:03}", "address": str(NETWORK[600 + at]), "vrid": 10 + at}
                for at in range(SEATS_PER_SERVER * servers)
            ],
        }

    def directory_entries(_example):
        addresses = [f"user{at}@d{at // ACCOUNTS_PER_DOMAIN}.example.org" for at in range(accounts)]
        domains = sorted({address.partition("@")[2] for address in addresses})
        return {
            "mail_domains": [{"name": domain} for domain in domains],
            "mail_accounts": [{"address": address, "quota": "5GB"} for address in addresses],
            "mail_aliases": [
                {"address": f"{name}@{domain}", "destinations": [addresses[0]]}
                for domain in domains
                for name in ("postmaster", "abuse")
            ],
        }

    (directory / "group_vars/firewalls.yml").unlink()
    rewrite(directory / "hosts.yml", hosts)
    rewrite(directory / "group_vars/all/site.yml", site)
    rewrite(directory / "group_vars/all/accounts.yml", directory_entries)


def usage_of(inventory, playbook):
    with tempfile.TemporaryFile("w+") as output:
        command = playbooks.command("--inventory", inventory, "--check", playbook)
        process = subprocess.Popen(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        _pid, status, usage = os.wait4(process.pid, 0)
        if status:
            output.seek(0)
            sys.exit(output.read()[-3000:])
    return usage


def measure(inventory, playbook):
    usage = usage_of(inventory, playbook)
    return f"{usage.ru_utime + usage.ru_stime:.0f} s of CPU time, largest process {usage.ru_maxrss // 1000} MB"


def main(sizes):
    if wrong := [size for size in sizes if not re.fullmatch(r"[1-9]\d*:[1-9]\d*", size)]:
        sys.exit(f"found {wrong[0]}, expected MAIL_SERVERS:ACCOUNTS, such as 5:10000")
    for size in sizes:
        servers, accounts = map(int, size.split(":"))
        with tempfile.TemporaryDirectory() as work:
            inventory, playbook = pathlib.Path(work, "site"), pathlib.Path(work, "step.yml")
            write_site(inventory, servers, accounts)
            (playbook.parent / "group_vars").symlink_to(ROOT / "playbooks/group_vars")
            print(f"{servers} mail servers, {accounts} accounts", flush=True)
            print(f"  inventory check: {measure(inventory, 'playbooks/check-inventory.yml')}", flush=True)
            for name, text in STEPS.items():
                playbook.write_text(text)
                print(f"  {name}: {measure(inventory, playbook)}", flush=True)
    usage = usage_of("inventories/example", "playbooks/check-inventory.yml")
    seconds = usage.ru_utime + usage.ru_stime
    print(f"example inventory: checked in {seconds:.1f} s of CPU time, aim below {EXAMPLE_AIM_SECONDS} s")
    return int(seconds >= EXAMPLE_AIM_SECONDS)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or ["5:10000", "50:100000"]))
