"""All secrets of a healthy lab (LAB) are rotated under the ledger, and the playbook is killed twice."""

import json
import os
import signal
import time
import uuid

import pytest

from tests.support import ROOT, commands, nodes, playbooks
from tests.support.commands import one_line
from tests.support.lab import MAILSERVERS, backups, internet
from tests.support.lab.directory import write_directory
from tests.support.lab.ledger import ledger
from tests.support.lab.operations import TIMEOUT_SECONDS, playbook
from tests.support.lab.secrets import LAYOUT, SECRETS, copies_on, files
from tests.support.mail import PASSWORD, new_mark, submit
from tests.support.waiting import wait_for

LOG = ROOT / ".cache/rotate-secrets.log"
ALL = {"secrets": "all", "urgent": True, "clients_trust_ca": True, "mail_lock_force": True}
USER = "anna@alpha.test"
HAS_INTERNET, HAS_BACKUPS = (SECRETS / "dkim").exists(), (SECRETS / "backup_archive").exists()
# Beside the mail servers of the first site.
OTHER_NODES = ["ops1", "far1", *(["witness1"] if os.environ.get("WITNESS") else [])] if LAYOUT == "two-sites" else []
ONE_OF_EACH_SITE = ["mail2", "far1"] if LAYOUT == "two-sites" else ["mail2"]
# One call runs site.yml for up to four phases, at each site.
ROTATION_SECONDS = 3 * TIMEOUT_SECONDS
TLS = "/etc/ha-mail/tls"
# The lab's second copy has no authorized_keys: it accepts any key that is not revoked.
REVOKE_ARCHIVE_KEY = """
grep -o 'ssh-ed25519 [^ ]*' >/etc/ssh/archive-revoked
echo '    RevokedKeys /etc/ssh/archive-revoked' >>/etc/ssh/sshd_config.d/zz-archive.conf
systemctl reload ssh
"""
HTTP_STATUS = f"""
import base64, ssl, sys, urllib.error, urllib.request
login, method, url = sys.argv[1:]
context = ssl.create_default_context(cafile="{TLS}/ca.crt")
context.load_cert_chain("{TLS}/node.crt", "{TLS}/node.key")
headers = {{"Authorization": "Basic " + base64.b64encode((login + ":" + sys.stdin.read()).encode()).decode()}}
try:
    print(urllib.request.urlopen(urllib.request.Request(url, None, headers, method=method), context=context).status)
except urllib.error.HTTPError as error:
    print(error.code)
"""
# The greeting and the version come first, then + or - for the login.
DOVEADM_LOGIN = r"""
import base64, socket, ssl, sys
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
link = context.wrap_socket(socket.create_connection((sys.argv[1], 24245), 20))
login = base64.b64encode(b"\0doveadm\0" + sys.stdin.buffer.read())
link.sendall(b"VERSION\tdoveadm-server\t1\t0\nPLAIN\t" + login + b"\n")
answers = (line.strip() for line in link.makefile() if not line.startswith("VERSION"))
assert next(answers) == "-"
print(next(answers))
"""


def node_keys():
    script = f"shopt -s nullglob; sha256sum {TLS}/*.key /var/lib/ha-mail-acme/web/*/key.pem"
    return {line for node in (*MAILSERVERS, *OTHER_NODES) for line in nodes.shell(node, script).stdout.splitlines()}


def dkim_records():
    return ["".join(internet.published(f"dkim{number}._domainkey.beta.test", "TXT")) for number in (1, 2)]


def rotate(variables, kill_when=None):
    """The exit code, or None if it was killed."""
    with LOG.open("a") as log:
        run = playbooks.start("playbooks/rotate-secrets.yml", variables=variables, output=log)
        try:
            wait_for(lambda: run.poll() is not None or (kill_when and kill_when()), ROTATION_SECONDS, "the end", 3)
            return run.poll()
        finally:
            if run.poll() is None:
                os.killpg(run.pid, signal.SIGKILL)
                run.wait()
                time.sleep(5)  # its child playbook ends by itself


def waiting():
    return {
        name: entry["holds"] for name, entry in json.loads(files()["rotation"])["secrets"].items() if entry["holds"]
    }


@pytest.fixture(scope="module")
def old():
    """What was there before the rotation."""
    LOG.unlink(missing_ok=True)
    before = {"files": files(), "keys": node_keys(), "subject": f"before-{uuid.uuid4().hex}"}
    nodes.shell("mail1", f"rm -rf /root/old-tls; cp -a {TLS} /root/old-tls")
    if HAS_BACKUPS:
        backups.put(USER, before["subject"], before["subject"])
        backups.save()
        nodes.on("mail1", "doveadm", "expunge", "-u", USER, "mailbox", before["subject"], "all")
    if "archive" in before["files"]:
        before["archive_key"] = nodes.on("ops1", "/usr/local/lib/ha-mail/archive", "ssh-key")
    if HAS_INTERNET:
        before["dkim_records"] = dkim_records()
    else:
        # The ledger is a mail client, which has to trust the next CA.
        assert rotate({"secrets": "ca"}) and "ca.crt.next" in waiting()["ca"][0], LOG.read_text()[-3000:]
    yield before
    nodes.run("mail1", "rm", "-rf", "/root/old-tls")


def test_bad_names_are_refused_before_anything_changes():
    before = files()
    for secrets, expected in [("", "found none"), ("ca,directroy_reader", "found 'directroy_reader'")]:
        result = playbooks.run(
            "playbooks/rotate-secrets.yml", *(["-e", f"secrets={secrets}"] if secrets else []), code=2
        )
        assert expected in one_line(result.output)
    assert "directory_reader: planned" in playbook("rotate-secrets", "-e", "secrets=all", "--check")
    assert files() == before


def test_all_secrets_are_replaced_while_mail_flows_although_the_run_is_killed_twice(old):
    began, node_key = time.monotonic(), nodes.on("mail1", "sha256sum", f"{TLS}/node.key")
    moments = (
        # Some nodes have the new password of the database, and others not yet.
        lambda: old["files"]["postgresql_replication"] not in nodes.on("mail2", "cat", "/etc/patroni/config.yml"),
        # The nodes have some keys of the new CA, and no daemon has reloaded.
        lambda: nodes.on("mail1", "sha256sum", f"{TLS}/node.key") != node_key,
    )
    with ledger("rotation"):
        for moment in moments if HAS_INTERNET else reversed(moments):
            assert rotate(ALL, moment) is None, LOG.read_text()[-3000:]
            if HAS_INTERNET and moment is moments[0]:
                internet.republish()
        if HAS_INTERNET:
            assert rotate(ALL) and waiting().keys() == {"dkim", "service_key"}, LOG.read_text()[-3000:]
            internet.republish()
        if "archive_key" in old:
            assert rotate(ALL) and waiting().keys() == {"archive"}, LOG.read_text()[-3000:]
            nodes.shell("outside", REVOKE_ARCHIVE_KEY, stdin=old["archive_key"] + "\n")
        assert rotate(ALL) == 0, LOG.read_text()[-3000:]
    print(f"\nthe rotation took {time.monotonic() - began:.0f} s")
    now = files()
    kept = {name for name in now if name.startswith(("backup_archive.until-", "archive_former_keys"))}
    assert now.keys() - kept == old["files"].keys() - kept
    assert not {now[name] for name in now.keys() - kept} & set(old["files"].values())
    assert not node_keys() & old["keys"]
    assert not [
        name for name, value in {**old["files"], **now}.items() if name != "ca/ca.crt" and value in LOG.read_text()
    ]


@pytest.mark.parametrize(
    ("secret", "target"),
    [
        ("directory_reader", "user=mail_reader dbname=mail"),
        ("directory_writer", "user=mail_writer dbname=mail"),
        ("postgresql_superuser", "user=postgres dbname=mail"),
        ("postgresql_rewind", "user=rewind dbname=postgres"),
        ("postgresql_replication", "user=replicator replication=true"),
    ],
)
@pytest.mark.parametrize("node", ONE_OF_EACH_SITE)
def test_the_database_takes_only_the_new_password(old, secret, target, node):
    script = (
        f"read -r PGPASSWORD; export PGPASSWORD; psql -Xw 'host={node}.nodes.ha.test sslmode=require {target}' -c '\\q'"
    )
    assert (
        "password authentication failed"
        in nodes.shell(node, script, stdin=old["files"][secret] + "\n", check=False).stderr
    )
    nodes.shell(node, script, stdin=files()[secret] + "\n")


def test_the_spare_login_is_gone(old):
    assert "spare" not in nodes.on("mail1", "psql", "-XAtU", "postgres", "-c", "SELECT rolname FROM pg_roles")


@pytest.mark.parametrize("port", [2379, 2380, 8008, 24248])
def test_a_certificate_of_the_old_ca_is_refused(old, port):
    script = (
        "cd $0; (printf 'GET /version HTTP/1.0\\r\\n\\r\\n'; sleep 3) | timeout 20 openssl s_client -quiet -no_ign_eof "
        f"-cert node.crt -key node.key -connect mail2.nodes.ha.test:{port} 2>&1"
    )
    assert "HTTP/1" in nodes.on("mail1", "bash", "-c", script, TLS, check=False)
    assert "HTTP/1" not in nodes.on("mail1", "bash", "-c", script, "/root/old-tls", check=False)


def test_no_node_has_an_old_secret_in_a_file(old):
    """So no daemon can accept one that it compares with its configuration."""
    for node in (*MAILSERVERS, *OTHER_NODES):
        assert not copies_on(node, old["files"], "/etc /var/lib/ha-mail-* /var/lib/postgresql/.pgpass-patroni"), node


def test_valkey_takes_only_the_new_passwords(old):
    if not HAS_INTERNET:
        pytest.skip("only with Internet mail")
    for user, secret in [("default", "valkey_admin"), ("rspamd", "valkey_client"), ("backup", "valkey_backup")]:
        for password, expected in [(old["files"][secret], "WRONGPASS"), (files()[secret], "OK")]:
            script = "valkey-cli -s /run/ha-mail-valkey/server.sock"
            assert expected in nodes.shell("mail2", script, stdin=f"AUTH {user} {password}\n", check=False).output


@pytest.mark.parametrize(
    ("secret", "login", "method", "url"),
    [
        ("patroni_api", "patroni", "POST", "https://mail2.nodes.ha.test:8008/reload"),
        ("monitoring", "admin", "GET", "https://mail3.nodes.ha.test:9090/api/v1/rules"),
        ("monitoring", "admin", "GET", "https://mail3.nodes.ha.test:9093/api/v2/silences"),
    ],
)
def test_an_http_api_takes_only_the_new_password(old, secret, login, method, url):
    def status(password):
        return int(nodes.run("mail3", "python3", "-c", HTTP_STATUS, login, method, url, stdin=password).stdout)

    assert status(old["files"][secret]) == 401
    assert status(files()[secret]) in (200, 202)


def test_doveadm_takes_only_the_new_password(old):
    listeners = nodes.on("mail2", "ss", "-Hltn", "sport = :24245").split()
    seats = nodes.on("mail2", "hostname", "-I").split()
    address = next(seat for seat in seats if f"{seat}:24245" in listeners)
    for password, expected in [(old["files"]["dovecot_backup"], "-"), (files()["dovecot_backup"], "+")]:
        assert nodes.run("mail2", "python3", "-c", DOVEADM_LOGIN, address, stdin=password).stdout.strip() == expected


def test_the_ca_takes_only_the_new_acme_account(old):
    if not HAS_INTERNET:
        pytest.skip("only with Internet mail")
    options = "account_key_src=/root/old-tls/account.key acme_version=2 acme_directory=https://acme.test/dir"
    for key, expected in [(old["files"]["acme/account.key"], "false"), (files()["acme/account.key"], "true")]:
        nodes.shell("mail1", "cat >/root/old-tls/account.key", stdin=key + "\n")
        ansible = (playbooks.PROGRAM.with_name("ansible"), "mail1", "-m", "community.crypto.acme_account_info")
        assert f'"exists": {expected}' in commands.run(*ansible, "-a", options, cwd=ROOT).stdout


def test_mail_is_signed_with_a_new_key_that_dns_has(old):
    if not HAS_INTERNET:
        pytest.skip("only with Internet mail")
    mark = new_mark()
    sender = f"{mark}@beta.test"
    write_directory(
        f"INSERT INTO mail.accounts (address, password, seat) VALUES ('{sender}', '{{PLAIN}}{PASSWORD}', 'seat01')"
    )
    try:
        message = internet.compose(sender, "target@strict.test", mark)
        wait_for(lambda: submit(message, sender, "target@strict.test").startswith("250"), 60, "a submission", 3)
        signatures = internet.wait_for(mark).dkim
    finally:
        write_directory(f"DELETE FROM mail.accounts WHERE address = '{sender}'")
    assert [(one["selector"], one["result"]) for one in signatures] == [("dkim1", "pass")]
    now = dkim_records()
    assert all(now) and not set(now) & set(old["dkim_records"])
    playbook("check-service")


def test_a_backup_from_before_restores_and_the_old_password_is_refused(old):
    if not HAS_BACKUPS:
        pytest.skip("only with a backup host")
    script = "cat >/root/old.key; /usr/local/lib/ha-mail/backup-check-key /root/old.key 2>&1; rm /root/old.key"
    assert "wrong password" in nodes.run("ops1", "sh", "-c", script, stdin=old["files"]["backup_archive"]).stdout
    backups.restore(what="mail", address=USER, folder=old["subject"], merge=True)
    assert nodes.on("mail1", "doveadm", "search", "-u", USER, "subject", old["subject"])
    backups.save()


def test_the_passive_site_can_take_over_with_the_new_secrets(old):
    if LAYOUT != "two-sites":
        pytest.skip("only with two sites")
    assert "is the standby of site_b" in playbook("switch-site", "-e", "to=site_b")
