"""The password page in Chromium, and who wins when the user, the inventory and an import each have a password."""

import time
import uuid

import pytest

from tests.support import ROOT, headless_browser
from tests.support.lab.moving_in import HASHES, LAB, PASSWORD, drop_domain, play, sql, users
from tests.support.waiting import wait_for

DOMAIN = f"p{uuid.uuid4().hex[:6]}.test"
LISTED, IMPORTED, GUESSED = (f"{name}@{DOMAIN}" for name in ("listed", "imported", "guessed"))
INVENTORY = {"mail_domains": [{"name": DOMAIN}], "mail_aliases": []}
NEW = "Größe & <b>=100% neu"
URL = "https://mail.ha.test:8443/"


def accounts(password):
    return play(
        "accounts",
        **INVENTORY,
        mail_accounts=[{"address": LISTED, "password": password}, {"address": GUESSED, "password": PASSWORD}],
    )


def post(address, old, new=NEW):
    """The status, with the certificate verified."""
    fields = {"address": address, "old": old, "new": new, "repeated": new}
    data = [word for name, value in fields.items() for word in ("--data-urlencode", f"{name}={value}")]
    return int(LAB.outside.run("curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "--noproxy", "*", *data, URL))


def works(address, password):
    return users("login", address, password) == "OK"


@pytest.fixture(scope="module", autouse=True)
def domain():
    accounts(PASSWORD)
    yield
    drop_domain(DOMAIN)


@pytest.fixture(name="browser")
def fixture_browser(tmp_path, monkeypatch):
    """In the network of `outside`, where it reaches only the service."""
    vip = LAB.outside.run("getent", "ahostsv4", "mail.ha.test").split()[0]
    options = [option for option in headless_browser.OPTIONS if "resolver" not in option]
    options += [f"--host-resolver-rules=MAP mail.ha.test {vip}, MAP * ~NOTFOUND", "--ignore-certificate-errors"]
    monkeypatch.setattr(headless_browser, "OPTIONS", options)
    browser = headless_browser.Browser(tmp_path, ["nsenter", f"--target={LAB.outside.pid}", "--net"])
    yield browser
    browser.close()


def submit(browser, *values):
    """Types into the fields in their order, and returns the message of the next page."""
    browser.call("Page.navigate", url=URL)
    wait_for(
        lambda: browser.evaluate("!!document.querySelector('form') && !document.querySelector('[role]')"),
        60,
        "the form",
        interval=0.5,
    )
    for place, value in enumerate(values):
        browser.evaluate(f"document.forms[0].elements[{place}].focus()")
        browser.call("Input.insertText", text=value)
    browser.evaluate("document.querySelector('button').click()")
    message = "document.querySelector('[role]')?.textContent"
    wait_for(lambda: browser.evaluate(message), 60, "the answer", interval=0.5)
    return browser.evaluate(message)


def test_a_user_changes_the_password_in_a_browser(browser):
    browser.resize(360)
    hostile = '"><img src=x>@x'
    assert submit(browser, hostile, PASSWORD, NEW, NEW + "x") == "The two new passwords differ."
    assert browser.evaluate(
        "[document.forms[0].address.value, document.images.length, document.forms[0].old.value]"
    ) == [hostile, 0, ""]
    assert browser.evaluate(
        "[document.documentElement.scrollWidth, getComputedStyle(document.querySelector('label')).display]"
    ) == [360, "block"]
    browser.screenshot(ROOT / ".cache/test/password-page.png")
    assert "is wrong" in submit(browser, LISTED, "not this one", NEW, NEW)
    assert "is changed" in submit(browser, f" {LISTED.upper()}", PASSWORD, NEW, NEW)
    wait_for(lambda: works(LISTED, NEW), 10, "the new password works", interval=0.5)
    assert not works(LISTED, PASSWORD)


def test_the_inventory_wins_only_when_it_changes():
    assert "changed=1" not in accounts(PASSWORD) and works(LISTED, NEW)
    accounts("from the administrator")
    assert works(LISTED, "from the administrator") and not works(LISTED, NEW)


def test_a_repeated_import_and_a_restore_keep_the_users_password(tmp_path):
    play("backup")  # A new lab has none before the next full hour.
    (tmp_path / "list.csv").write_text(f"address,password\n{IMPORTED},{HASHES['MD5-CRYPT']}\n")
    given = {**INVENTORY, "mail_accounts": [], "file": str(tmp_path / "list.csv")}
    play("import_accounts", **given)
    assert post(IMPORTED, PASSWORD) == 200
    assert "Changed: 0" in play("import_accounts", **given) and works(IMPORTED, NEW)
    columns = (
        f"SELECT password, administrator_password, imported_password FROM mail.accounts WHERE address = '{IMPORTED}'"
    )
    [before] = sql(columns)
    assert before.startswith("{ARGON2ID}") and not any("$" in row for row in sql("SELECT details FROM mail.audit_log"))
    time.sleep(2)
    moment = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    time.sleep(2)
    sql(f"DELETE FROM mail.accounts WHERE address = '{IMPORTED}'")
    play("restore", what="account", address=IMPORTED, at=moment)
    assert sql(columns) == [before]


def test_guesses_are_limited_by_the_login_guard_on_all_nodes():
    statuses = [post(GUESSED, f"guess {number}") for number in range(12)]
    assert statuses[:9] == [403] * 9 and statuses[-1] == 429 == post(GUESSED, PASSWORD)
    assert "Too many" in users("login", GUESSED, PASSWORD)


def test_a_stopped_page_is_named_and_the_other_nodes_answer():
    node = LAB.nodes["mail2"]
    node.run("systemctl", "stop", "ha-mail-password-page")
    try:
        assert "does not answer" in node.failure_of("/usr/local/lib/ha-mail/password-page", "check")
        assert [post("nobody", "x") for _number in range(9)] == [400] * 9
    finally:
        node.run("systemctl", "start", "ha-mail-password-page")
