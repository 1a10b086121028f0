"""A snapshot of what roles manage on the nodes of a lab (LAB), independent of the records of mail.ha.deploy.

    lab/enter python tests/e2e/node_state.py save FILE
    lab/enter python tests/e2e/node_state.py compare FILE    prints the differences; exit code 1 if there are any

A snapshot is {node: {"KIND NAME": {attribute: value}}}. This file also runs on each node, to collect its part.
"""

import argparse
import concurrent.futures
import contextlib
import fnmatch
import glob
import grp
import hashlib
import json
import os
import pathlib
import pwd
import re
import stat
import subprocess
import sys

PROGRAMS = "/usr/local/lib/ha-mail"
# With all their contents. The active version is read through its link, because its directory has a random name.
TREES = (
    "/etc",
    "/usr/local",
    f"{PROGRAMS}/current/*",
    "/usr/sbin/policy-rc.d",
    "/root/.config",
    "/root/.ssh",
    "/var/lib/*/.ssh",
    "/var/lib/clamav/ha-mail*",
    "/var/spool/cron",
)
# Only owner and mode, because they hold data.
DATA = ("/srv/*/", "/var/lib/*/", "/var/lib/dovecot/*/", "/var/lib/dovecot/sieve/*", "/var/log/*/", "/var/spool/*/")
IGNORED = (
    f"{PROGRAMS}/releases",
    f"{PROGRAMS}/current",
    "*/__pycache__",
    # Records of playbook runs.
    "/etc/ha-mail/configuration",
    "/var/lib/ha-mail-deploy",
    "/var/lib/ha-mail-lock",
    # Rewritten by daemons, ldconfig and useradd.
    "/etc/patroni/ha-mail.d/rank.yml",
    "/var/lib/dovecot/sieve/*.svbin",
    "/etc/ld.so.cache",
    "/etc/*-",
)
IS_IGNORED = re.compile("|".join(map(fnmatch.translate, IGNORED))).match
# It depends on how a release calculates it. The code itself is compared under current/.
LAUNCHER_CHECKSUM = re.compile(rb"(?<=\(role node_library\)\. Code: )[0-9a-f]{16}")


def output(*command, stdin=""):
    return subprocess.run(command, input=stdin, stdout=subprocess.PIPE, text=True, timeout=600, check=True).stdout


def paths(path, contents):
    if IS_IGNORED(path):
        return
    with contextlib.suppress(FileNotFoundError):  # a daemon's temporary file
        status = os.lstat(path)
        entry = {"mode": stat.filemode(status.st_mode), "uid": status.st_uid, "gid": status.st_gid}
        if stat.S_ISLNK(status.st_mode):
            entry["target"] = os.readlink(path)
            # systemd reads only the unit's name from such a link; a package may have made it before our unit existed.
            if os.path.dirname(path).endswith(".wants"):
                entry["target"] = os.path.basename(entry["target"])
        elif contents and stat.S_ISREG(status.st_mode):
            content = pathlib.Path(path).read_bytes()
            if os.path.dirname(path) == PROGRAMS:
                content = LAUNCHER_CHECKSUM.sub(b"", content)
            entry["sha256"] = hashlib.sha256(content).hexdigest()
        yield f"path {path}", entry
        if contents and stat.S_ISDIR(status.st_mode):
            for name in os.listdir(path):
                yield from paths(f"{path}/{name}", contents)


def packages():
    for line in output("dpkg-query", "-Wf", "${binary:Package}\t${Status}\t${Version}\n").splitlines():
        name, status, version = line.split("\t")
        yield f"package {name}", {"status": status, "version": version}


def accounts():
    for user in pwd.getpwall():
        yield (
            f"user {user.pw_name}",
            {"uid": user.pw_uid, "gid": user.pw_gid, "home": user.pw_dir, "shell": user.pw_shell},
        )
    for group in grp.getgrall():
        yield f"group {group.gr_name}", {"gid": group.gr_gid, "members": sorted(group.gr_mem)}


def units():
    """Debian's static units are left out, and so is the activity of units that start on demand."""
    states = {
        unit["unit_file"]: unit["state"]
        for unit in json.loads(output("systemctl", "list-unit-files", "--output=json"))
        if "@." not in unit["unit_file"]
        and unit["state"] not in ("alias", "transient")
        and (unit["state"] != "static" or glob.glob(f"/etc/systemd/system/{unit['unit_file']}*"))
    }
    blocks = output("systemctl", "show", "--property=ActiveState,TriggeredBy", "--", *states).split("\n\n")
    for (name, state), block in zip(states.items(), blocks, strict=True):
        shown = dict(line.split("=", 1) for line in block.splitlines())
        on_demand = shown.get("TriggeredBy") and state != "enabled"
        yield f"unit {name}", {"enablement": state, "activity": "on demand" if on_demand else shown["ActiveState"]}


def collect():
    """The state of the machine that runs this."""
    state = dict([*packages(), *accounts(), *units()])
    for pattern in (*DATA, *TREES):
        for path in glob.glob(pattern):
            state.update(paths(path.rstrip("/"), contents=pattern in TREES))
    return state


def take():
    """The state of all nodes but `outside`, which no role manages. A node that is down is an error."""
    lab = os.environ["LAB"]
    containers = output("podman", "ps", "--all", "--format={{.Names}}", f"--filter=label=ha-mail-lab={lab}").split()
    nodes = sorted({name.removeprefix(f"{lab}-") for name in containers} - {"outside"})
    if not nodes:
        sys.exit(f"Found no node of the lab {lab}, expected a running lab; run make lab, or set LAB.")
    source = pathlib.Path(__file__).read_text(encoding="utf-8")
    script = "import sys; __name__ = 'node_state'; exec(sys.stdin.read()); print(json.dumps(collect()))"

    def read(node):
        return node, json.loads(
            output("podman", "exec", "-i", f"{lab}-{node}", "python3", "-IBc", script, stdin=source)
        )

    with concurrent.futures.ThreadPoolExecutor() as pool:
        return dict(pool.map(read, nodes))


def differences(before, after):
    """One line for each entry that differs between two snapshots."""
    lines = [f"{node}: in only one of the snapshots" for node in sorted(before.keys() ^ after.keys())]
    for node in sorted(before.keys() & after.keys()):
        for name in sorted(before[node] | after[node]):
            old, new = before[node].get(name), after[node].get(name)
            if old is None or new is None:
                lines.append(f"{node}: {name}: {'added' if old is None else 'removed'}")
            elif old != new:
                changes = [
                    "content" if key == "sha256" else f"{key} {old.get(key)} -> {new.get(key)}"
                    for key in old | new
                    if old.get(key) != new.get(key)
                ]
                lines.append(f"{node}: {name}: {', '.join(changes)}")
    return lines


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["save", "compare"])
    parser.add_argument("file", type=pathlib.Path)
    options = parser.parse_args()
    if options.command == "compare" and not options.file.is_file():
        parser.error(f"found no file {options.file}, expected a snapshot; run save first.")
    state = take()
    summary = f"{sum(map(len, state.values()))} entries of {', '.join(state)}"
    if options.command == "save":
        os.umask(0o077)  # it has checksums of secrets
        options.file.write_text(json.dumps(state, sort_keys=True), encoding="utf-8")
        print(f"Saved {summary}.")
        return 0
    lines = differences(json.loads(options.file.read_text(encoding="utf-8")), state)
    print(*lines, f"{len(lines)} differences in {summary}.", sep="\n")
    return int(bool(lines))


if __name__ == "__main__":
    sys.exit(main())
