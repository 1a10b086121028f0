"""One plain run of site.yml repairs random damage (SEED, default 1), and the next one has nothing to do.

Needs the default lab (LAB), converged by this tree. Targets come from the nodes' file systems, never from the records
of mail.ha.deploy, so a file that a role does not record fails the test.
"""

import fnmatch
import hashlib
import os
import random
import re
import shlex

import node_state
from node_state import PROGRAMS

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project
from tests.support import ROOT, nodes, playbooks
from tests.support.lab.cluster import wait_for_health

SEED = int(os.environ.get("SEED") or 1)
# One node of each group is damaged, which preserves the quorums and a live copy of each mailbox.
GROUPS = (("mail1", "mail2", "mail3"), ("lb1", "lb2"), ("ops1",))
UNITS = "/etc/systemd/system"
# Managed files that need not say "Ansible managed".
UNMARKED = (
    f"{UNITS}/ha-mail-*",
    f"{UNITS}/*.service.d/*",
    "/etc/ha-mail/*.json",
    "/etc/ha-mail/*.lua",
    "/etc/ha-mail/tls/reload.d/*",
    "/etc/apt/*ha-mail*",
)
# State rather than configuration.
SPARED = {"/etc/ha-mail/placement.json", "/etc/ha-mail/host-firewall/active.nft"}
LINKS = (f"{PROGRAMS}/ha_mail*", f"{UNITS}/ha-mail-*", f"{UNITS}/postfix-*", "/etc/patroni/*", "/root/.config/*")
# Purging these deletes no data.
PACKAGES = ("socat", "uacme", "python3-spf", "restic", "unattended-upgrades", "python3-prometheus-client")
# apt needs name resolution to reinstall the packages.
RESOLVERS = ("unbound.", "ha-mail-resolver.")
# Kind of target, and command. Units come first, because systemctl needs their files.
DAMAGE = (
    ("packaged unit", "systemctl mask --now {0}"),
    ("unit", "systemctl stop {0}"),
    ("unit", "systemctl disable {0}"),
    # Keeps size, inode and modification time.
    (
        "marked file",
        'copy=$(mktemp); sed "s/Ansible managed/Ansible damaged/" {0} >$copy; touch -r {0} $copy;'
        " cat $copy >{0}; touch -r $copy {0}; rm $copy",
    ),
    ("file", "echo >>{0}"),
    ("file", "rm {0}"),
    ("file", "chmod $(printf %o $((0$(stat -c %a {0}) ^ 0200))) {0}"),
    ("file of root", "chown nobody {0}"),
    ("link", "rm -f {0}"),
    ("link", "ln -sfn /nonexistent {0}"),
    ("launcher", "echo >>{0}"),
    ("module", "echo >>{0}"),
    ("package", "dpkg --remove {0}"),
    ("package", "DEBIAN_FRONTEND=noninteractive dpkg --purge {0}"),
)


def find_targets(node, state):
    """{kind of target: names}"""

    def entries(kind):
        return {key.partition(" ")[2]: entry for key, entry in state.items() if key.startswith(f"{kind} ")}

    def matching(attribute, *patterns):
        return {path for pattern in patterns for path in fnmatch.filter(paths, pattern) if attribute in paths[path]}

    paths = entries("path")
    marked = set(nodes.shell(node, "grep -rIl 'Ansible managed' /etc /usr/local/sbin").stdout.splitlines()) - SPARED
    files = (marked | matching("sha256", *UNMARKED)) - SPARED
    units = {
        name
        for name, entry in entries("unit").items()
        if entry == {"enablement": "enabled", "activity": "active"}
        and not name.startswith(("lab-", "ssh", *RESOLVERS))
        and (name == "chrony.service" or f"{UNITS}/{name}" in paths or f"{UNITS}/{name}.d" in paths)
    }
    removable = f"for name in {' '.join(PACKAGES)}; do ! dpkg --dry-run --remove $name >&2 || echo $name; done"
    return {
        "unit": units,
        "packaged unit": {name for name in units if f"{UNITS}/{name}" not in paths},
        "file": files,
        "marked file": marked,
        "file of root": {path for path in files if paths[path]["uid"] == 0},
        "link": matching("target", *LINKS),
        "launcher": {path for path in matching("sha256", f"{PROGRAMS}/[!.]*") if os.path.dirname(path) == PROGRAMS},
        "module": matching("sha256", f"{PROGRAMS}/current/ha_mail/*.py"),
        "package": set(nodes.shell(node, removable).stdout.split()) & entries("package").keys(),
    }


def plan_damage(snapshot, seed):
    """[(node, target, command)], with every kind of damage on one node, and each target at most once.

    Little damage makes the test stricter: a role that is applied for one target also repairs those that it overlooked.
    For the same reason only even seeds edit a module, which applies all of the node's roles that have programs.
    """
    generator = random.Random(seed)
    nodes = [generator.choice(group) for group in GROUPS]
    targets = {node: find_targets(node, snapshot[node]) for node in nodes}
    generator.shuffle(nodes)
    plan = []
    for index, (kind, command) in enumerate(DAMAGE):
        if kind != ("module" if seed % 2 else "launcher"):
            node = nodes[index % len(nodes)]
            unused = targets[node][kind] - {target for other, target, _ in plan if other == node}
            assert unused, f"found no {kind} to damage on {node}"
            target = generator.choice(sorted(unused))
            plan.append((node, target, command.format(shlex.quote(target))))
    return plan


def run_site():
    screen = playbooks.run("playbooks/site.yml", timeout=3600).stdout
    print(*re.findall(r"Roles to apply:.*(?:\n  .*)*", screen))
    return screen


def accept_newer_versions(before, after, plan):
    """A repair installs the mirror's version of a package, and this tree's version of modules that no program uses."""
    prefix = f"path {PROGRAMS}/current/"
    tree = {prefix + name: hashlib.sha256(content).hexdigest() for name, content in project.read(ROOT / "node").items()}
    for node, target, _ in plan:
        if package := after[node].get(f"package {target}"):
            before[node][f"package {target}"]["version"] = package["version"]
        code = {key: entry for key, entry in after[node].items() if key.startswith(prefix)}
        if {key: entry["sha256"] for key, entry in code.items() if "sha256" in entry} == tree:
            before[node] = {key: entry for key, entry in before[node].items() if not key.startswith(prefix)} | code


def test_one_plain_run_repairs_random_damage():
    wait_for_health(300, timeout=900)
    before = node_state.take()
    plan = plan_damage(before, SEED)
    for node, _, command in plan:
        print(f"SEED={SEED} {node}: {command}", flush=True)
        nodes.shell(node, command)
    damaged = node_state.differences(before, node_state.take())

    run_site()

    after = node_state.take()
    accept_newer_versions(before, after, plan)
    remaining = node_state.differences(before, after)
    assert not remaining, "\n".join(remaining)
    wait_for_health(300, timeout=900)
    for node, target, command in plan:
        # A socket or the health daemon may start a stopped unit again.
        seen = any(line.startswith(f"{node}: ") and f" {target}: " in line for line in damaged)
        assert seen or command.startswith("systemctl stop"), f"the snapshot of {node} did not show: {command}"


def test_a_plain_run_changes_nothing_and_applies_no_role():
    before = node_state.take()
    screen = run_site()
    assert set(re.findall(r"Roles to apply:(?: none\.)?", screen)) == {"Roles to apply: none."}
    assert set(re.findall(r" changed=(\d+)", screen)) == {"0"}, screen[-4000:]
    assert node_state.differences(before, node_state.take()) == []
