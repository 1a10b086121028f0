"""Values as people type them, in files that Ansible reads: what cannot be seen in a value alone reaches the rules as well."""

from __future__ import annotations

from tests.support.sites import Site, words

SITE, ACCOUNTS = "group_vars/all/site.yml", "group_vars/all/accounts.yml"


def test_all_of_them_at_once(tmp_path):
    site = Site("small", tmp_path)
    site.edit(SITE, "mail_ntp_servers: []", "mail_ntp_servers:\nmail_expected_accounts: 0101")
    site.edit(SITE, "mail_nameservers: []\n", "")
    site.edit(ACCOUNTS, "quota: 5GB}", 'quota: 5GB}\n  - {address: anna@example.org, password: "hunter{{2"}')
    site.edit(
        "hosts.yml",
        "    mailservers:\n      hosts: {mail1: {}, mail2: {}, mail3: {}}",
        "    mailservers:\n      hosts: {mail1: {}, mail2: {}}",
    )
    run = site.check()
    text = words(run)
    assert run.returncode == 2 and "The inventory has 4 errors; no host was touched." in text, run.stdout
    assert "mail_ntp_servers: it has no value, expected a list;" in text
    assert (
        "mail_expected_accounts: 0101 in " in text
        and "is read as the octal number 65, expected a number without a zero before it;" in text
    )
    assert (
        "mail_accounts[1] (anna@example.org).password: found braces in " in text
        and f"{ACCOUNTS}:7 that begin a template and do not end one" in text
    )
    assert (
        "mail_objectives.rpo.queue: 0 s asked, but with two mailservers no mail is accepted while one of them is down,"
        in text
    )
    assert "hunter" not in text and "mail_postmaster" not in text and not site.touched.exists()


def test_what_the_policy_of_the_firewalls_refuses(tmp_path):
    """It is made of the playbooks' own list of services."""
    site = Site("example", tmp_path)
    site.edit(SITE, "{name: time, from: [service],", "{name: time, from: [moon],")
    run = site.check()
    assert (
        run.returncode == 2
        and "1. rule 'time': found 'moon' in \"from\", expected a zone (management, service, wan)," in words(run)
    ), run.stdout
