"""Webmail in Chromium, and app passwords on the password page. The tests depend on their order."""

import itertools
import json
import re
import time

import pytest

from tests.support import ROOT, headless_browser, nodes
from tests.support.lab import MAILSERVERS
from tests.support.lab.cluster import REJOIN_SECONDS, changed, stopped, wait_for_health
from tests.support.lab.directory import sql
from tests.support.lab.help_desk import (
    CA_FILE,
    PASSWORD,
    client,
    fixture_desk,  # noqa: F401
    ha_mail,
    imap_session,
    send,
    wait_for_mail,
)
from tests.support.lab.replication import seats
from tests.support.nodes import on
from tests.support.waiting import wait_for

URL, PAGE = "https://mail.ha.test:8444/", "https://mail.ha.test:8443/app-passwords"
SCREENSHOTS = ROOT / ".cache/test/webmail"
FAILOVER_SECONDS = 10
CURL = ("curl", "--silent", "--noproxy", "*", "--cacert", CA_FILE)


class Tab(headless_browser.Browser):
    def wait_until(self, expression, seconds=60):
        """A page that is loading has no such elements, or no context."""

        def value():
            response = self.call("Runtime.evaluate", expression=expression, returnByValue=True)
            return "exceptionDetails" not in response and response["result"].get("value")

        return wait_for(value, seconds, lambda: f"{expression}: {self.evaluate('document.body.innerText')}", 0.2)

    def go(self, url):
        self.evaluate("window.isOld = true; window.onbeforeunload = null")
        self.call("Page.navigate", url=url)
        self.wait_until("!window.isOld && document.readyState == 'complete'")

    def fill(self, **values):
        for name, value in values.items():
            self.evaluate(f"{{ let field = document.getElementsByName('{name}')[0]; field.value = ''; field.focus() }}")
            self.call("Input.insertText", text=value)

    def submit(self, selector):
        self.wait_until("!window.rcmail?.busy")
        self.evaluate(f"window.isOld = true; document.querySelector({json.dumps(selector)}).click()")
        self.wait_until("!window.isOld && document.readyState == 'complete'")

    def log_in(self, user, password=PASSWORD):
        self.call("Network.clearBrowserCookies")
        self.go(URL)
        self.fill(_user=user, _pass=password)
        self.submit("#rcmloginsubmit")
        return self.is_logged_in()

    def is_logged_in(self):
        return self.evaluate("rcmail.env.task != 'login'")

    def shows(self, text):
        self.wait_until(f"document.body.innerText.includes({json.dumps(text)})")

    def contacts(self):
        self.go(f"{URL}?_task=addressbook")
        self.wait_until("!rcmail.busy")
        request = "fetch('?_task=addressbook&_action=list&_source=0&_remote=1').then(answer => answer.text())"
        return self.evaluate(request)

    def compose(self, recipient, subject, attachment=None):
        self.go(f"{URL}?_task=mail&_action=compose&_to={recipient}")
        self.wait_until("!!rcmail.commands.send")
        self.fill(_subject=subject, _message="See the file.")
        if attachment:
            field = self.call("Runtime.evaluate", expression="document.querySelector('#uploadformInput')")["result"]
            self.call("DOM.setFileInputFiles", files=[str(attachment)], objectId=field["objectId"])
            self.wait_until("Object.values(rcmail.env.attachments).some(file => file.complete)")
            self.screenshot(SCREENSHOTS / "compose.png")

    def send(self, *message):
        self.compose(*message)
        self.evaluate("document.querySelector('button.send').click()")
        self.wait_until("rcmail.env.action != 'compose'")


@pytest.fixture(name="tab", scope="module")
def fixture_tab(desk, tmp_path_factory):
    """In the network of `outside`, where it reaches only the service."""
    desk.create("anna", "ben")
    desk.create("info", members=[{"address": desk["anna"], "rights": "full", "send": True}])
    desk.write_accounts(mail_password_page={"enabled": True})
    desk.follow("Turn on webmail")
    vip = on("outside", "getent", "ahostsv4", "mail.ha.test").split()[0]
    options = [option for option in headless_browser.OPTIONS if "resolver" not in option]
    options += [f"--host-resolver-rules=MAP mail.ha.test {vip}, MAP * ~NOTFOUND", "--ignore-certificate-errors"]
    pid = nodes.podman("inspect", "--format={{.State.Pid}}", nodes.container("outside")).stdout.strip()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(headless_browser, "OPTIONS", [*options, "--window-size=1300,800"])
        tab = Tab(tmp_path_factory.mktemp("profile"), ["nsenter", f"--target={pid}", "--net"])
    tab.vip = vip
    yield tab
    tab.close()


def in_php(node, script):
    """Its sessions and uploads are in file systems of its own."""
    pid = "$(systemctl show --value -p MainPID ha-mail-webmail)"
    return nodes.shell(node, f"cd /proc/{pid}/root/run/ha-mail-webmail; {script}").stdout.strip()


def node_of_session(tab):
    [session] = [one["value"] for one in tab.call("Network.getCookies")["cookies"] if one["name"] == "roundcube_sessid"]
    times = {node: in_php(node, f"stat --format=%Y sessions/sess_{session} || true") for node in MAILSERVERS}
    return max(times, key=times.get)


def check(node, code):
    address = re.search(r"listen (.*):10444", on(node, "cat", "/etc/ha-mail/webmail/nginx.conf"))[1]
    return nodes.run(node, "/usr/local/lib/ha-mail/webmail-admin", "check", address, "10444", code=code).stderr


def leader(asked):
    members = json.loads(on(asked, "patronictl", "list", "--format=json"))
    return next(member["Member"] for member in members if member["Role"] == "Leader")


def test_a_user_logs_in_reads_and_sends_an_attachment(desk, tab, tmp_path):
    assert "rcmloginuser" in on("outside", *CURL, URL), "with the certificate verified"
    send(desk["anna"], "Welcome", text="The text of the message")
    wait_for_mail(desk["anna"], "Welcome")
    assert not tab.log_in(desk["anna"], "wrong") and not tab.log_in(desk["nobody"])
    assert tab.log_in(desk["anna"].upper())
    tab.shows("Welcome")
    tab.shows(desk["anna"])
    tab.shows("Recently deleted")
    tab.screenshot(SCREENSHOTS / "inbox.png")
    tab.go(f"{URL}?_task=mail&_action=show&_mbox=INBOX&_uid=1")
    tab.shows("The text of the message")
    (tmp_path / "offer.txt").write_text("line of the offer\n" * 200_000)
    tab.send(desk["ben"], "Offer", tmp_path / "offer.txt")
    wait_for_mail(desk["ben"], "Offer")
    wait_for_mail(desk["anna"], "Offer", ["Sent"])
    assert client("read", desk["ben"], PASSWORD)[0][3].count("line of the offer") == 200_000
    for path in ("config/config.inc.php", "plugins/ha_mail/ha_mail.php", "SQL/postgres.initial.sql", "status"):
        assert "404 Not Found" in on("outside", *CURL, URL + path)


def test_a_message_is_not_sent_without_its_expired_attachment(desk, tab, tmp_path):
    (tmp_path / "offer.txt").write_text("text")
    tab.compose(desk["ben"], "Incomplete", tmp_path / "offer.txt")
    in_php(node_of_session(tab), "rm uploads/*")
    tab.evaluate("document.querySelector('button.send').click()")
    tab.shows("An attachment has expired")
    assert "Incomplete" not in str(client("read", desk["ben"], PASSWORD))


def test_the_health_check_needs_the_database(tab):
    settings = "/etc/ha-mail/webmail/pg_service.conf"
    with changed("mail1", f"sed -i 's/^password=/&x/' {settings}", f"sed -i 's/^password=x/password=/' {settings}"):
        assert "expected its login form" in check("mail1", 1)
    check("mail1", 0)


def test_filters_and_the_out_of_office_reply_are_the_same_as_for_the_help_desk(desk, tab):
    ha_mail("account", "vacation", desk["anna"], "--message=Back in May", "--until=2099-05-01")
    tab.go(f"{URL}?_task=settings&_action=plugin.managesieve")
    tab.shows("Out of Office")
    tab.go(f"{URL}?_task=settings&_action=plugin.managesieve-vacation")
    assert tab.evaluate("document.getElementsByName('vacation_reason')[0].value") == "Back in May"
    tab.screenshot(SCREENSHOTS / "out-of-office.png")
    tab.evaluate(
        "document.getElementsByName('vacation_status')[0].value = 'off';document.querySelector('button.submit').click()"
    )
    wait_for(lambda: not ha_mail("account", "show", desk["anna"])["account"]["filters"]["out_of_office"], 30)


@pytest.mark.parametrize("victim", ["session", "VIP"])
def test_the_session_survives_a_power_cut(desk, tab, victim):
    """The node with the session, or with the browser's VIP, is also the database leader and the mailbox's primary."""
    tab.go(URL)
    with_vip = next(node for node in MAILSERVERS if f" {tab.vip}/" in on(node, "ip", "address"))
    lost = node_of_session(tab) if victim == "session" else with_vip
    seat = next(seat for seat, holders in seats().items() if holders[0] == lost)
    desk.write_accounts(mail_accounts=[{"address": desk["anna"], "seat": seat}])
    if leader(lost) != lost:
        on(lost, "patronictl", "switchover", "--force", f"--candidate={lost}")
        wait_for_health(REJOIN_SECONDS)
    assert leader(lost) == lost
    print(f"power cut on {lost}; session on {node_of_session(tab)}, VIP on {with_vip}")
    tab.go(URL)
    tab.shows("Welcome")
    # A user who clicks every second, with the token of the page that is already open.
    tab.evaluate(
        """window.answers = []; window.clicks = setInterval(() => { let sent = Date.now();
        fetch('?_task=mail&_action=list&_mbox=INBOX&_remote=1&_=' + sent, {method: 'POST',
              body: new URLSearchParams({_x: 1}), headers: {'X-Roundcube-Request': rcmail.env.request_token}})
        .then(answer => answer.text())
        .then(text => answers.push([sent, Date.now(), text.includes('Welcome'), text.includes('session_error')]))
        }, 1000)"""
    )
    tab.wait_until("answers.some(answer => answer[2])")
    try:
        nodes.power_off(lost)
        time.sleep(20)
        answers = tab.evaluate("clearInterval(clicks); answers")
        good = [*sorted(end for _sent, end, has_mail, _ended in answers if has_mail), time.time() * 1000]
        gap = max(later - earlier for earlier, later in itertools.pairwise(good)) / 1000
        print(f"longest time without an answer: {gap:.1f} s")
        assert gap <= FAILOVER_SECONDS and not any(ended for *_rest, ended in answers), answers
        tab.send(desk["ben"], f"Without the {victim}")
        tab.shows("Welcome")
        tab.screenshot(SCREENSHOTS / f"without-{victim}.png")
    finally:
        nodes.power_on(lost)
        wait_for_health(REJOIN_SECONDS)
    wait_for_mail(desk["ben"], f"Without the {victim}")


def test_a_stopped_php_is_named_and_another_node_answers(tab):
    tab.go(URL)
    node = node_of_session(tab)
    with stopped("ha-mail-webmail", node):
        assert "expected its login form" in check(node, 1)
        time.sleep(FAILOVER_SECONDS)
        tab.go(URL)
        tab.shows("Welcome")
    time.sleep(FAILOVER_SECONDS)


def test_a_logout_and_a_lock_end_the_session(desk, tab):
    tab.go(URL)
    tab.submit("a.logout")
    tab.go(f"{URL}?_task=addressbook")
    assert not tab.is_logged_in() and tab.log_in(desk["anna"])
    ha_mail("account", "lock", desk["anna"])
    ha_mail("account", "unlock", desk["anna"])
    tab.go(f"{URL}?_task=addressbook")
    assert not tab.is_logged_in()


def test_a_member_works_in_the_shared_mailbox(desk, tab):
    assert not tab.log_in(f"{desk['info']}*{desk['ben']}") and tab.log_in(f"{desk['info']}*{desk['anna']}")
    tab.send(desk["ben"], "From the team")
    wait_for_mail(desk["info"], "From the team", ["Sent"])
    wait_for_mail(desk["ben"], "From the team")
    assert on("mail1", "doveadm", "search", "-u", desk["ben"], "from", desk["info"])


def test_a_user_manages_app_passwords_on_the_page(desk, tab):
    def act(action, name, password=PASSWORD):
        tab.go(PAGE)
        tab.fill(address=desk["ben"], old=password, name=name)
        tab.submit(f"button[value={action}]")
        return tab.evaluate("document.body.innerText")

    name = "<img src=x> Größe"
    assert name in act("add", name) and not tab.evaluate("document.images.length")
    password = tab.evaluate("document.querySelector('code').innerText")
    tab.screenshot(SCREENSHOTS / "app-passwords.png")
    assert "already" in act("add", name.upper().replace("SSE", "ße")) and "is wrong" in act("add", "other", password)
    assert tab.log_in(desk["ben"], password)
    with imap_session(desk["ben"], password) as session:
        assert "logged out" in act("revoke", name) and not session()
    tab.go(URL)
    assert not tab.is_logged_in() and client("logins", desk["ben"], password, ["imap"]) == []
    assert f"{desk['ben']}|password page" in sql("SELECT person, reason FROM mail.audit_log")


def test_contacts_follow_a_rename_and_never_pass_to_the_next_owner(desk, tab):
    assert tab.log_in(desk["anna"])
    tab.go(f"{URL}?_task=addressbook&_action=add&_source=0&_framed=1")
    tab.fill(_firstname="Secret", _surname="Friend")
    tab.evaluate("document.getElementsByName('_firstname')[0].form.submit()")
    wait_for(lambda: "Secret Friend" in sql("SELECT name FROM webmail.contacts"), 30)
    desk.create("smith", renamed_from=desk["anna"], keep_old_address=False)
    desk.write_accounts(mail_accounts=[{"address": desk["info"], "members": []}])
    desk.create("anna")
    desk.write_accounts()
    tab.go(f"{URL}?_task=addressbook")
    assert not tab.is_logged_in()
    assert tab.log_in(desk["anna"]) and "Secret Friend" not in tab.contacts()
    assert tab.log_in(desk["smith"]) and "Secret Friend" in tab.contacts()
    tab.go(URL)
    tab.shows(desk["smith"])


def test_contacts_are_kept_as_long_as_their_mailbox(desk, tab):
    def count_after_cleanup():
        on("mail1", "systemctl", "start", "ha-mail-webmail-cleanup")
        return sql(
            f"SELECT count(*) FROM webmail.contacts JOIN webmail.users USING (user_id) WHERE username = '{mailbox}'"
        )

    mailbox = sql(f"SELECT mailbox FROM mail.accounts WHERE address = '{desk['smith']}'")
    desk.write_accounts(mail_accounts=[{"address": desk["smith"], "state": "absent"}])
    assert count_after_cleanup() == "1"
    sql(f"UPDATE mail.mailboxes SET kept_until = now() - interval '2 days' WHERE name = '{mailbox}'")
    assert count_after_cleanup() == "0"


def test_the_login_guard_sees_the_browser(desk, tab):
    for number in range(11):
        assert not tab.log_in(desk["info"], f"guess {number}")
    browser = on("outside", "sh", "-c", "ip -4 -brief address show wan0").split()[2].partition("/")[0]
    assert ha_mail("account", "show", desk["info"])["account"]["blocked"] == [browser]
    assert not tab.log_in(desk["info"]) and tab.log_in(desk["ben"])


def test_turning_it_off_leaves_nothing_running(desk, tab):
    desk.add(mail_webmail={"enabled": False}, mail_password_page={"enabled": False})
    desk.play("mail.ha.site")
    for node in MAILSERVERS:
        assert not on(node, "pgrep", "-l", "nginx|php", check=False)
        assert not on(node, "sh", "-c", "ls -d /etc/ha-mail/webmail /etc/systemd/system/*webmail*", check=False)
        assert not on(node, "ss", "-Hltn", "sport = :8444 or sport = :10444 or sport = :10113")
