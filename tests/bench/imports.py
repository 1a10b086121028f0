"""Times of imports, after lab/old-servers: `lab/enter python tests/bench/imports.py [accounts] [mail] [memory]`."""

import json
import pathlib
import sys
import tempfile
import time
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))

from tests.support.lab.moving_in import HASHES, IMPORT, OPS, PASSWORD, drop_domain, play, problems, sql, step, users

DOMAIN = f"b{uuid.uuid4().hex[:6]}.test"
INVENTORY = {"mail_domains": [{"name": DOMAIN}], "mail_accounts": [], "mail_aliases": []}
# One node, without a replica, with the mail servers' durability.
PLAIN = """dovecot_config_version = 2.4.1\ndovecot_storage_version = 2.4.1\nlog_path = /dev/stderr
mail_driver = sdbox\nmail_home = {home}/%{{user}}\nmail_path = ~/mail\nmail_fsync = always
mail_uid = ha-mail-backup\nmail_gid = ha-mail-backup
imapc_host = {host}\nimapc_port = 993\nimapc_ssl = imaps\nimapc_user = %{{user}}\nimapc_password = "{password}"
ssl_client_require_valid_cert = no\nmail_prefetch_count = 20\nnamespace inbox {{\n inbox = yes\n separator = /\n}}\n"""
PEAK = (
    "import resource as r, subprocess as s, sys; s.run(sys.argv[1:], check=True, stdout=s.DEVNULL); "
    "print(r.getrusage(r.RUSAGE_CHILDREN).ru_maxrss // 1000)"
)


def import_accounts(addresses: list[str]) -> float:
    with tempfile.NamedTemporaryFile("w", suffix=".csv") as file:
        file.write(
            "address,password hash,quota\n" + "".join(f"{one},{HASHES['SHA512-CRYPT']},0\n" for one in addresses)
        )
        file.flush()
        began = time.monotonic()
        play("import_accounts", file=file.name, **INVENTORY)
    return time.monotonic() - began


def create(addresses: list[str]) -> None:
    rows = ", ".join(f"('{one}', '{HASHES['SSHA']}', 'seat{place + 1:02}')" for place, one in enumerate(addresses))
    sql(f"INSERT INTO mail.domains (name) VALUES ('{DOMAIN}') ON CONFLICT DO NOTHING")
    sql(f"INSERT INTO mail.accounts (address, password, seat) VALUES {rows}")


def accounts() -> None:
    addresses = [f"many{number}@{DOMAIN}" for number in range(10_000)]
    print(f"10,000 accounts: {import_accounts(addresses):.0f} s; again: {import_accounts(addresses):.0f} s")
    drop_domain(DOMAIN)


def mail() -> None:
    addresses, home = [f"user{number}@{DOMAIN}" for number in range(8)], f"/var/tmp/{DOMAIN}"
    users("fill", dict.fromkeys(addresses, HASHES["SSHA"]), 2500)
    users("view", "old", addresses, PASSWORD)  # so that neither is the first to read them
    create(addresses)
    host = json.loads(OPS.run("cat", "/etc/ha-mail/import.json"))["host"]
    OPS.run(
        "sh",
        "-ec",
        f"install -d -o ha-mail-backup {home}; cat > {home}/conf",
        stdin=PLAIN.format(home=home, host=host, password=PASSWORD),
    )
    one = f"env USER={{}} HOME={home} doveadm -c {home}/conf backup --no-userdb-lookup -R imapc:"
    began = time.monotonic()
    OPS.run("sh", "-c", f"xargs -P4 -I{{}} {one}", stdin="\n".join(addresses), timeout=3000)
    plain, began = time.monotonic() - began, time.monotonic()
    reports = step("copy", f"--address={','.join(addresses)}", "--workers=4")
    ours = time.monotonic() - began
    copied = OPS.run("sh", "-c", f"find {home} -name 'u.*' | wc -l; rm -r {home}")
    assert not problems(reports) and int(copied) == sum(report["replica"] for report in reports.values()) == 20_000
    print(
        f"20,000 messages, 4 accounts at a time: doveadm backup {plain:.0f} s, import {ours:.0f} s: "
        f"{ours / plain:.1f} times"
    )


def memory() -> None:
    sizes = {f"size{count}@{DOMAIN}": count for count in (3000, 30_000)}
    create(list(sizes))
    for address, count in sizes.items():
        users("fill", {address: HASHES["SSHA"]}, count)
        began, peak = (
            time.monotonic(),
            OPS.run("python3", "-c", PEAK, *IMPORT, "copy", f"--address={address}", timeout=3000),
        )
        print(f"one mailbox of {count}: {time.monotonic() - began:.0f} s, largest process {peak.strip()} MB")


if __name__ == "__main__":
    try:
        for name in sys.argv[1:] or ("mail", "memory", "accounts"):
            {"accounts": accounts, "mail": mail, "memory": memory}[name]()
            sys.stdout.flush()
    finally:
        drop_domain(DOMAIN)
        users("remove", DOMAIN)
