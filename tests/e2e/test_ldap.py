"""docs/ldap.md against two slapd. The tests run in this order, and share their entries."""

import contextlib
import functools
import json
import time
import uuid

import pytest

from lab.game_day import runbooks
from tests.support import waiting
from tests.support.lab.moving_in import LAB, MAIL1, drop_domain, play, settings, sql, users
from tests.torture.lab import run

DOMAIN = f"l{uuid.uuid4().hex[:6]}.test"
UNIT = f"ou={DOMAIN},dc=lab"
SERVERS = ("ldap1", "ldap2")
SETTINGS, PROGRAM = "/etc/ha-mail/ldap/settings.json", "/usr/local/lib/ha-mail/ldap-sync"
PEOPLE, PASSWORD = 450, "from LDAP ü"
LOCAL = f"local@{DOMAIN}"

wait_for = functools.partial(waiting.wait_for, interval=0.5)


def ldap(*command, ldif="", servers=SERVERS):
    for server in servers:
        LAB.outside.run(
            command[0], "-Q", "-Y", "EXTERNAL", "-H", f"ldapi://%2Frun%2F{server}", *command[1:], stdin=ldif
        )


def add(ldif):
    """With the same ids on both servers, as replicas have."""
    entries = [f"{entry}\nentryUUID: {uuid.uuid4()}" for entry in ldif.strip().split("\n\n")]
    ldap("ldapadd", "-e", "relax", ldif="\n\n".join(entries) + "\n")


def person(name, address=None):
    classes = "objectClass: inetOrgPerson\nobjectClass: extensibleObject"
    return (
        f"dn: cn={name},{UNIT}\n{classes}\ncn: {name}\nsn: x\nmail: {address or name}@{DOMAIN.upper()}\n"
        f"mailAlternateAddress: also.{name}@{DOMAIN}\nuserPassword: {PASSWORD}\n\n"
    )


def delete(*names, servers=SERVERS):
    ldap("ldapdelete", *(f"cn={name},{UNIT}" for name in names), servers=servers)


def sync(*options):
    done = run(*MAIL1.enter(), PROGRAM, "run", *options, check=False)
    return json.loads(done.stdout) if done.stdout else done.stderr


def enabled():
    return int(sql(f"SELECT count(*) FROM mail.accounts WHERE domain = '{DOMAIN}' AND enabled")[0]) - 1


def login(name, password=PASSWORD):
    return users("login", f"{name}@{DOMAIN}", password)


@contextlib.contextmanager
def frozen(*servers):
    LAB.outside.run("systemctl", "kill", "--signal=STOP", *(f"lab-{server}" for server in servers))
    try:
        yield
    finally:
        LAB.outside.run("systemctl", "kill", "--signal=CONT", *(f"lab-{server}" for server in servers))
        wait_for(lambda: not any("down" in node.run(PROGRAM, "servers") for node in LAB.mailservers), 60, "LDAP is up")


@pytest.fixture(scope="module", autouse=True)
def entries():
    play(
        "accounts",
        mail_domains=[{"name": DOMAIN}],
        mail_accounts=[{"address": LOCAL, "password": "local"}],
        mail_aliases=[],
    )
    group = (
        f"dn: cn=team,{UNIT}\nobjectClass: groupOfNames\nobjectClass: extensibleObject\ncn: team\nmail: team@{DOMAIN}\n"
    )
    group += f"member: CN=p1, {UNIT}\nmember: cn=p2,{UNIT}\n"
    # A recent synchronization keeps the timer from copying the entries before the first test has looked.
    sql("INSERT INTO mail.ldap_sync VALUES (true, now(), '{}') ON CONFLICT (only_row) DO UPDATE SET time = now()")
    add(
        f"dn: {UNIT}\nobjectClass: organizationalUnit\nou: {DOMAIN}\n\n"
        + "".join(person(f"p{n}") for n in range(PEOPLE))
        + group
    )
    yield
    ldap("ldapdelete", "-r", UNIT)
    drop_domain(DOMAIN)


def test_all_pages_are_copied_and_a_second_run_changes_nothing():
    assert f"account p449@{DOMAIN}: created" in play("sync_ldap", "--check") and enabled() == 0
    sql("DELETE FROM mail.ldap_sync")
    wait_for(lambda: enabled() == PEOPLE, 180, "the timer has synchronized")
    assert "needs no change" in play("sync_ldap")
    assert sql(f"SELECT mailbox FROM mail.recipients('team@{DOMAIN}') ORDER BY 1") == [f"p1@{DOMAIN}", f"p2@{DOMAIN}"]


def test_ldap_checks_the_passwords_of_its_accounts_alone():
    assert (login("p1"), login("local", "local")) == ("OK", "OK")
    assert all("FAILED" in said for said in (login("p1", "wrong"), login("p1", ""), login("local"), login("nobody")))
    add(person("intruder", "local"))
    assert "is an account that is not from LDAP" in sync()["problems"][0] and "FAILED" in login("local")
    delete("intruder")
    assert "Generated" not in play(
        "accounts", mail_domains=[{"name": DOMAIN}], mail_accounts=[{"address": f"p1@{DOMAIN}"}], mail_aliases=[]
    )
    assert login("p1") == "OK"
    submit = (
        "import smtplib, sys; c = smtplib.SMTP_SSL('mail.ha.test'); c.ehlo(); import base64; "
        "print(c.docmd('AUTH', 'PLAIN ' + base64.b64encode(sys.stdin.buffer.read()).decode())[0])"
    )
    assert LAB.outside.run("python3", "-c", submit, stdin=f"\0p1@{DOMAIN}\0{PASSWORD}") == "235\n"


def test_an_account_from_ldap_has_members_app_passwords_and_a_lock():
    first, second = f"p1@{DOMAIN}", f"p2@{DOMAIN}"
    grants = [(first, second), (first, LOCAL), (LOCAL, second)]
    for grant in grants:
        sql(f"INSERT INTO mail.account_members (account, member, rights) VALUES ('{grant[0]}', '{grant[1]}', 'read')")
    device = json.loads(MAIL1.run("ha-mail", "account", "app-password", second, "--add=Phone", "--json"))["password"]
    attempts = [(f"{first}*p2", PASSWORD), (f"{LOCAL}*p2", PASSWORD), (f"{first}*p2", device), ("p2", device)]
    wait_for(lambda: [login(*one) for one in [*attempts, (f"{first}*local", "local")]] == ["OK"] * 5, 30)
    refused = [
        (f"{first}*p2", "wrong"),
        (f"{first}*p3", PASSWORD),
        (f"{first}*local", PASSWORD),
        (f"{second}*p1", PASSWORD),
    ]
    assert all("FAILED" in login(*one) for one in refused)
    MAIL1.run("ha-mail", "account", "lock", second)
    sync()
    assert all("FAILED" in login(*one) for one in [*attempts, ("p2", PASSWORD)])
    MAIL1.run("ha-mail", "account", "unlock", second)
    sql(f"DELETE FROM mail.account_members WHERE account LIKE '%@{DOMAIN}'")
    MAIL1.run("ha-mail", "account", "close-sessions")


def test_logins_survive_a_frozen_server_and_delivery_needs_none():
    with frozen("ldap1"):
        began = time.monotonic()
        wait_for(lambda: login("p3") == "OK", 30, "the other server answers")
        print(f"logged in {time.monotonic() - began:.1f} s after the first server froze")
        assert [login(f"p{number}") for number in range(4, 10)] == ["OK"] * 6
    with frozen(*SERVERS):
        MAIL1.run("sendmail", "-f", "x@foreign.test", f"also.p3@{DOMAIN}", stdin="Subject: x\n\nx\n")
        wait_for(lambda: MAIL1.run("doveadm", "search", "-u", f"p3@{DOMAIN}", "all"), 60, "the message is delivered")
        assert "UNAVAILABLE" in login("p3") and login("local", "local") == "OK"
        assert isinstance(sync(), str) and enabled() == PEOPLE
        MAIL1.run("systemctl", "start", "ha-mail-ldap-sync")
        assert MAIL1.run("grep", "-c", "^ha_mail_ldap_server_up.* 0.0", "/run/ha-mail-metrics/ldap.prom") == "2\n"
    wait_for(lambda: login("p3") == "OK", 60, "logins work again")


def test_the_runbook_repairs_a_stopped_proxy():
    MAIL1.run("systemctl", "stop", "ha-mail-ldap-proxy")
    for step in ("Diagnosis", "Repair", "Verify"):
        for where, command in runbooks.commands(step, {"alertname": "LdapLoginsFail"}):
            if where == "control":
                play(command.rpartition(".")[2])
            else:
                MAIL1.run("sh", "-c", command, check=step == "Repair")
    assert MAIL1.run(PROGRAM, "servers").count(": up") == 2


def test_an_empty_truncated_or_partial_answer_removes_nothing():
    with settings(MAIL1, SETTINGS, account_filter="(cn=nothing)"):
        assert "lists no account" in sync("--confirm=9999")
    limit = (
        "dn: olcDatabase={{1}}mdb,cn=config\nchangetype: modify\nreplace: olcSizeLimit\n"
        "olcSizeLimit: size=250 size.prtotal={}\n"
    )
    ldap("ldapmodify", ldif=limit.format(448))
    try:
        assert "sizeLimitExceeded" in sync("--confirm=9999")
    finally:
        ldap("ldapmodify", ldif=limit.format("unlimited"))
    delete("p20", servers=SERVERS[:1])
    assert "has entries that the list" in sync()["problems"][0] and enabled() == PEOPLE
    delete("p20", servers=SERVERS[1:])
    delete("p21", "p22", "p23")
    assert "-e confirm=4" in play("sync_ldap", succeeds=False) and enabled() == PEOPLE
    assert f"account p20@{DOMAIN}: disabled" in play("sync_ldap", confirm=4) and enabled() == PEOPLE - 4


def test_a_rename_keeps_the_mail_and_a_new_person_does_not_inherit_it():
    ldap("ldapmodify", ldif=f"dn: cn=p3,{UNIT}\nchangetype: modify\nreplace: mail\nmail: married@{DOMAIN}\n")
    add(person("successor", "p20"))
    problem, alias = sync()["problems"]
    assert f"gets no mail at also.successor@{DOMAIN}" in alias
    assert "belongs to another account" in problem and "FAILED" in login("p20")
    wait_for(lambda: login("married") == login("p3") == "OK", 10, "both addresses work")
    assert MAIL1.run("doveadm", "search", "-u", f"married@{DOMAIN}", "all")
