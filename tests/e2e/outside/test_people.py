"""What people expect of their addresses, their programs and each other, and what they get of it."""

import concurrent.futures
import imaplib
import re
import time

import mail_clients
import pytest
from conftest import TIMEOUT, make_message, refusal


def foreign(site):
    return f"someone@{site.foreign_domain}"


def answer_to_rcpt(site, recipient, sender=None, size=0):
    with site.smtp() as client:
        client.docmd("MAIL", f"FROM:<{sender or foreign(site)}>" + (f" SIZE={size}" if size else ""))
        code, text = client.rcpt(recipient)
    return code, text.decode()


@pytest.mark.parametrize("recipient", ["left@alpha.test", "former@alpha.test", "closed@alpha.test"])
def test_nobody_accepts_mail_for_what_is_disabled_not_even_the_catch_all(site, recipient):
    code, text = answer_to_rcpt(site, recipient)
    assert code == 550 and "5.2.1" in text


def test_a_message_larger_than_the_mailbox_is_refused_also_by_way_of_an_alias(site):
    for recipient in ("tiny@beta.test", "small@beta.test"):
        code, text = answer_to_rcpt(site, recipient, size=3000000)
        assert code == 552 and "5.2." in text, recipient


@pytest.mark.parametrize("name", ["postmaster", "abuse"])
@pytest.mark.parametrize("domain", ["alpha.test", "beta.test"])
def test_somebody_answers_for_every_domain(site, name, domain):
    message = make_message(foreign(site), f"{name}@{domain}")
    with site.smtp() as client:
        client.send_message(message)
    assert site.wait_for("anna@alpha.test", message["Message-ID"])


def test_whoever_is_reached_by_three_addresses_gets_one_copy(site):
    message = make_message(foreign(site), "info@alpha.test")
    with site.smtp() as client:
        client.send_message(message, to_addrs=["info@alpha.test", "sales@alpha.test", "anna@alpha.test"])
    assert site.wait_for("anna@alpha.test", message["Message-ID"])
    time.sleep(2)  # for the copies that must not come
    assert site.wait_for("anna@alpha.test", message["Message-ID"])


def test_a_message_says_which_address_was_written_to(site):
    message = make_message(foreign(site), "undisclosed@alpha.test")
    with site.smtp() as client:
        client.send_message(message, to_addrs=["sales@alpha.test", "ben@alpha.test"])
    assert site.wait_for("anna@alpha.test", message["Message-ID"])["X-Original-To"] == "sales@alpha.test"
    assert site.wait_for("ben@alpha.test", message["Message-ID"])["X-Original-To"] == "ben@alpha.test"


def test_a_long_line_is_stored_as_it_came(site):
    message = make_message(foreign(site), "ben@alpha.test")
    line = "<p>" + "abcdefghij" * 2000 + "</p>"
    with site.smtp() as client:
        client.sendmail(foreign(site), ["ben@alpha.test"], f"Message-ID: {message['Message-ID']}\r\n\r\n{line}\r\n")
    assert site.wait_for("ben@alpha.test", message["Message-ID"]).get_payload().strip() == line


def test_keep_the_mail_and_send_a_copy_on(site):
    message = make_message(foreign(site), "eve@alpha.test")
    with site.smtp() as client:
        client.send_message(message)
    assert site.wait_for("eve@alpha.test", message["Message-ID"])
    assert site.wait_for("cora@beta.test", message["Message-ID"])


def test_sending_as_another_address_is_allowed_to_whom_it_was_given(site):
    message = make_message("office@beta.test", "ben@alpha.test")
    with site.submission("cora@beta.test") as client:
        client.send_message(message)
    assert site.wait_for("ben@alpha.test", message["Message-ID"])
    with site.submission("dave@beta.test") as client:
        code, _text = refusal(client.sendmail, "office@beta.test", ["ben@alpha.test"], b"Subject: no\r\n\r\nno\r\n")
    assert code == 553


def test_unwanted_senders_are_refused_by_the_domain_that_does_not_want_them(site):
    for sender in ("offers@unwanted.test", "offers@deep.unwanted.test"):
        code, text = answer_to_rcpt(site, "cora@beta.test", sender)
        assert code == 554 and "enough of your offers" in text
    assert answer_to_rcpt(site, "cora@beta.test", "friend@unwanted.test")[0] == 250
    assert answer_to_rcpt(site, "anna@alpha.test", "offers@unwanted.test")[0] == 250


def test_dead_addresses_of_a_circular_stop_nothing_and_come_back(site):
    """Many programs give up the whole message when one recipient is refused."""
    message = make_message("ben@alpha.test", "dave@beta.test", subject=f"circular-{time.time_ns()}")
    dead = [f"gone{number}@beta.test" for number in range(12)] + ["left@alpha.test"]
    with site.submission("ben@alpha.test") as client:
        assert client.send_message(message, to_addrs=[*dead, "dave@beta.test"]) == {}
    assert site.wait_for("dave@beta.test", message["Message-ID"])
    deadline = time.monotonic() + 20
    report = b""
    with site.imap("ben@alpha.test") as client:
        while message["Message-ID"].encode() not in report and time.monotonic() < deadline:
            client.noop()
            found = client.uid("SEARCH", "FROM", f"MAILER-DAEMON@{site.name}")[1][0].split()
            report = client.uid("FETCH", found[-1], "(BODY.PEEK[])")[1][0][1] if found else b""
            time.sleep(0.2)
    assert all(address.encode() in report for address in dead)


def test_what_a_program_leaves_out_is_added(site):
    subject = f"undated-{time.time_ns()}"
    with site.submission("cora@beta.test") as client:
        client.sendmail("cora@beta.test", ["ben@alpha.test"], f"Subject: {subject}\r\n\r\ntext\r\n")
    deadline = time.monotonic() + 20
    header = ""
    with site.imap("ben@alpha.test") as client:
        while not header and time.monotonic() < deadline:
            client.noop()
            found = client.uid("SEARCH", "SUBJECT", subject)[1][0].split()
            header = client.uid("FETCH", found[0], "(BODY.PEEK[HEADER])")[1][0][1].decode() if found else ""
            time.sleep(0.2)
    assert re.search(r"^Date: .+", header, re.M | re.I) and re.search(r"^Message-ID: <.+>", header, re.M | re.I)


def test_a_blank_behind_the_name_is_no_wrong_password(site):
    client = mail_clients.IMAPS(site.vips[0], 993, site.name, TIMEOUT, site.context)
    assert client.login('"anna@alpha.test "', site.passwords["anna@alpha.test"])[0] == "OK"
    client.logout()
    site.submission("anna@alpha.test ", password=site.passwords["anna@alpha.test"]).quit()


def test_a_full_mailbox_can_be_emptied_by_way_of_the_trash(site):
    """Apple Mail, Outlook and K-9 copy to the folder Trash first, and delete then."""
    with site.imap("tiny@beta.test") as client:
        for _number in range(20):
            if client.append("INBOX", "", None, b"Subject: fill\r\n\r\n" + (b"x" * 76 + b"\r\n") * 1200)[0] == "NO":
                break
        assert client.select("INBOX")[0] == "OK"
        assert client.copy("1:*", "Trash")[0] == "OK"
        client.store("1:*", "+FLAGS.SILENT", r"(\Deleted)")
        client.expunge()
        client.select("Trash")
        client.store("1:*", "+FLAGS.SILENT", r"(\Deleted)")
        client.expunge()


def test_what_somebody_deleted_is_found_again(site):
    message = make_message(
        foreign(site), "tiny@beta.test", body=("x" * 76 + "\n") * 9000
    )  # of 1 MB that the mailbox holds
    with site.smtp() as client:
        client.send_message(message)
    assert site.wait_for("tiny@beta.test", message["Message-ID"])
    search = ("SEARCH", "HEADER", "Message-ID", message["Message-ID"])
    with site.imap("tiny@beta.test") as client:
        uid = client.uid(*search)[1][0].split()[0]
        assert client.uid("MOVE", uid, "Archive")[0] == "OK"
        client.select('"Recently deleted"')
        assert client.uid(*search)[1] == [b""], "it was moved, not deleted"
        client.select("Archive")
        mail_clients.delete(client, client.uid(*search)[1][0].split()[0])
        assert int(re.search(rb"STORAGE (\d+) ", client.getquotaroot("INBOX")[1][1][0])[1]) < 300, "it takes no room"
        client.select('"Recently deleted"')
        uid = client.uid(*search)[1][0].split()[0]
        assert client.uid("MOVE", uid, "INBOX")[0] == "OK"
    assert site.wait_for("tiny@beta.test", message["Message-ID"])
    with site.imap("tiny@beta.test") as client:
        for folder in ("INBOX", '"Recently deleted"'):
            client.select(folder)
            mail_clients.delete(client, client.uid(*search)[1][0].split()[0])
        assert client.uid(*search)[1] == [b""], "what is deleted there too is gone"


def test_an_old_password_elsewhere_in_the_office_holds_nobody_up(site):
    """Phones with last month's password ask again and again, from the address that all share."""
    for _round in range(2):
        for user in ("cora@beta.test", "dave@beta.test"):
            assert refusal(site.submission, user, password="last month's")[0] == 535
    begun = time.monotonic()
    site.submission("anna@alpha.test").quit()
    site.imap("ben@alpha.test").logout()
    assert time.monotonic() - begun < 3


def test_whoever_guesses_is_held_off_on_all_nodes_and_protocols(site):
    # Nodes that still block the name of an earlier run would report no guesses to a node that has restarted since.
    user = f"guessed-{time.time_ns()}@alpha.test"

    def guess(number):
        client = mail_clients.IMAPS(site.address(number), 993, site.name, TIMEOUT, site.context)
        with pytest.raises(imaplib.IMAP4.error) as refused:
            client.login(user, f"guess {number}")
        client.shutdown()
        return str(refused.value)

    with concurrent.futures.ThreadPoolExecutor(20) as pool:
        list(pool.map(guess, range(20)))
    assert "Too many different passwords" in guess(20)
    code, text = refusal(site.submission, user, password="guess 21")
    assert code == 535 and "Too many different passwords" in text
