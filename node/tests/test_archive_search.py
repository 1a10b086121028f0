"""Searches, exports and their verifier, and the auditors' commands."""

import base64
import csv
import mailbox
import random
import subprocess
import sys
import tarfile
import time

import pytest
from archive_site import NOON, mail

from ha_mail.archive import chain, cli, heads, query, text

DAY = 86400


@pytest.mark.parametrize(
    ("charset", "words", "asked"),
    [
        ("iso-8859-1", "Grüße aus Köln", "GRÜSSE köln"),
        ("utf-8", "re\u0301sume\u0301 of the con\u00adtract", "résumé contract"),
        ("utf-8", "Αθήνα ещё Łódź", "ΑΘΗΝΑ еще lodz"),
        ("koi8-r", "Секретный договор", "ДОГОВОР"),
        ("windows-1251", "Секретный договор", "секрет*"),
        ("iso-2022-jp", "これは契約書です", "契約"),
        ("gb2312", "这是合同草案", "合同"),
        ("euc-kr", "계약서를 보냅니다", "계약서"),
        ("utf-16", "σύμβαση δανείου", "“σύμβαση δανείου”"),
    ],
)
def test_words_are_found_in_any_charset(archive, charset, words, asked):
    encoded = base64.b64encode(words.encode(charset)).decode()
    headers = f"Content-Type: text/plain; charset={charset}\nContent-Transfer-Encoding: base64\n"
    numbers = [archive.add(mail(f"=?{charset}?b?{encoded}?=")), archive.add(mail(body=encoded, headers=headers))]
    archive.add(mail(body="書約契 同合"))
    assert archive.found(subject=asked) == numbers[:1] and archive.found(words=asked) == numbers


def test_html_attachments_and_text_after_a_large_attachment(archive):
    parts = [
        "Content-Type: application/pdf; name*=utf-8''Vertr%C3%A4ge.pdf\n\n" + "QUFB\n" * 300_000,
        "Content-Type: text/html\n\n<style>p {color: red}</style><p>caf&eacute; con<b>tract</b></p><p>next",
        "Content-Type: message/rfc822\n\nSubject: inner\n\nforwarded",
    ]
    body = "".join(f"--b\n{part}\n" for part in parts) + "--b--"
    number = archive.add(mail(body=body, headers="Content-Type: multipart/mixed; boundary=b\n"))
    assert archive.found(words='verträge "café contract next" inner forwarded') == [number]
    assert not archive.found(words="color") and not archive.found(words="QUFB")


def test_no_message_stops_the_extraction():
    draw = random.Random(1)
    pieces = [
        *(b"Content-Type: " + value for value in (b"multipart/mixed; boundary=b", b"message/rfc822", b"text/html")),
        *(b"; charset=" + name for name in (b"utf-7", b"punycode", b"hex", b"\0", b"\xff", b"utf-16")),
        *(b"\r\n", b"\r\n", b"\r\n\r\n", b"\r\n--b\r\n", b"Subject: ", b"To: ", b"=?utf-7?q?+2AA-?=", b"=?x?b?!?="),
        *(b"Content-Transfer-Encoding: base64", b"; name*=x''%ff", b"&#xd800;&#99999999999;", b"\xff@\x00", b"<", b'"'),
    ]
    for _round in range(2000):
        found = text.extract(b"".join(draw.choices(pieces, k=draw.randint(0, 25))))
        (found.words + found.subject + found.author + found.message_id + "".join(found.addresses)).encode()
    long_headers = (
        b"Content-Type: multipart/mixed; boundary=%d; x=%b\r\n\r\n--%d\r\n" % (n, b"x" * 4000 * bool(n), n)
        for n in range(30)
    )
    assert len(text.extract(b"".join(long_headers) + b"\r\n" + b"word " * 10_000).words) < 60_000
    assert len(text.normalise("\ufdfa" * 300_000)) < 1.01 * text.TOTAL_BYTES
    nested = b"".join(b"Content-Type: multipart/mixed; boundary=%d\r\n\r\n--%d\r\n" % (n, n) for n in range(3000))
    assert "needle" in text.extract(nested + b"\r\nneedle\r\n").words


def test_periods_find_exactly_their_days(archive):
    draw = random.Random(2)
    times = {archive.add(arrived=at): at for at in (NOON + draw.randint(-500 * DAY, 500 * DAY) for _ in range(25))}
    for _round in range(25):
        start, end = sorted(draw.sample([at // DAY * DAY + draw.randint(0, 1) * DAY for at in times.values()], 2))
        since, before = (time.strftime("%Y/%m/%d", time.gmtime(at)) for at in (start, end + DAY))
        assert archive.found(since=since, before=before) == [n for n, at in times.items() if start <= at < end + DAY]
    assert archive.found(since="1970-1-1") == list(times) and not archive.found(before="1999-01-01")


def test_people_and_message_ids(archive):
    first = archive.add(mail(headers="Message-ID: <One@x>\nCc: Eve <eve@Bücher.test>\n"))
    second = archive.add(recipients=[("info@a.test", "ben@a.test")])
    assert archive.found(message_id="one@x") == archive.found(address="eve@xn--bcher-kva.test") == [first]
    assert archive.found(address="Info <INFO@a.test>") == archive.found(address="a.test/ben") == [second]
    assert not archive.found(address="cleo@b.test") and not archive.found(address="nobody@elsewhere.test")
    assert archive.run("search", subject="hello", limit=1).details["more"]


@pytest.mark.parametrize(
    ("criteria", "message"),
    [
        ({}, "found no criterion"),
        ({"since": "03/04/2026"}, "YEAR-MONTH-DAY"),
        ({"since": "2026-02-30"}, "a date that exists"),
        ({"since": "2026-02-02", "before": "2026-02-02"}, "at least a day later"),
        ({"address": "anan@a.test"}, "expected an account"),
        ({"address": "anna"}, "expected one address"),
        ({"words": '"open'}, "quotation mark"),
        ({"words": "a OR b"}, "no operators"),
        ({"words": "a*"}, "may end a word"),
        ({"subject": "()"}, "letters or digits"),
        ({"words": "x", "limit": "-1"}, "a number from 1"),
        ({"words": "x", "reason": " "}, "for the audit trail"),
    ],
)
def test_a_malformed_search_is_refused(archive, criteria, message):
    assert message in archive.problems("search", **criteria)


def test_search_text_is_never_syntax(archive):
    archive.add()
    draw = random.Random(3)
    for _round in range(150):
        words = "".join(draw.choices([*"\"'*:^(){}+-, \uff02\0ß", "abc", "terms", "OR", "y2026"], k=draw.randint(1, 8)))
        outcome = archive.run("search", words=words)
        assert not outcome.details.get("messages") and "index" not in "".join(outcome.problems), words


HOSTILE = "=cmd|' /C calc'!A0 <script>x</script>;@SUM(1) ../../x \x1b[2J"
CONTENTS = [mail(HOSTILE), mail(body="From me\n>From you\nbare\rreturn\r\n\n"), b"Subject: \xff\r\n"]


def exported(archive, folder, form):
    folder.mkdir()
    with tarfile.open(archive.run("export", "to-file", address="anna@a.test", format=form).details["file"]) as packed:
        packed.extractall(folder)
    return folder / "archive-export"


def verdict(folder, *options):
    return subprocess.run([sys.executable, "-I", folder / "verify.py", *options], capture_output=True, check=False)


@pytest.mark.parametrize("form", ["eml", "mbox"])
def test_an_export_is_verified_and_any_change_fails(archive, tmp_path, monkeypatch, form):
    monkeypatch.setattr(chain, "SEGMENT_ENTRIES", 1000)
    for content in CONTENTS:
        archive.add(content.replace(b"\r\r\n", b"\r\n"))
        archive.add(mail("private"), recipients=["ben@a.test"])
        heads.seal(archive.settings)
    folder = exported(archive, tmp_path / "export", form)
    assert b"OK: 3 messages" in verdict(folder, "--heads", archive.root / "heads").stdout
    heads.paths(archive.root)[0].unlink()
    assert b"lacks the heads [4]" in verdict(folder, "--heads", archive.root / "heads").stdout
    files = [path for path in folder.rglob("*") if path.is_file() and path.name not in ("verify.py", "key.pub")]
    assert not any(b"private" in path.read_bytes() for path in files)
    for path in files:
        content = path.read_bytes()
        path.write_bytes(content[:9] + bytes([content[9] ^ 1]) + content[10:])
        assert verdict(folder).returncode == 1, path
        path.write_bytes(content)
    if form == "mbox":
        assert len(mailbox.mbox(folder / "messages.mbox")) == 3
    else:
        assert (folder / "messages/0000000003.eml").read_bytes() == CONTENTS[0]
        (folder / "messages/0000000004.eml").write_bytes(b"added")
        assert b"not part of the export" in verdict(folder).stdout
    (tmp_path / "other.pub").write_text(heads.public_key(archive.settings, heads.SSH))
    assert b"another key" in verdict(folder, "--key", tmp_path / "other.pub").stdout


def test_text_of_messages_stays_text(archive, tmp_path):
    archive.add(CONTENTS[0])
    folder = exported(archive, tmp_path / "export", "eml")
    with (folder / "list.csv").open(encoding="utf-8-sig") as file:
        [row] = csv.DictReader(file)
    assert row["subject"].startswith("'=cmd") and ";'@SUM" in row["subject"]
    assert "<script" not in (folder / "list.html").read_text()
    assert "\x1b" not in archive.run("search", address="anna@a.test").text + query.printable(HOSTILE)


def test_an_export_with_a_damaged_message_fails_and_leaves_no_file(archive):
    archive.file(archive.add()).write_bytes(b"")
    assert "was changed" in archive.problems("export", "to-file", subject="hello")
    assert not list(archive.root.glob("work/*"))


def test_an_auditor_can_only_read_and_only_under_the_name_of_the_key(archive, monkeypatch):
    def parse(command):
        monkeypatch.setenv("SSH_ORIGINAL_COMMAND", command)
        return cli._parse(["auditor", "dana"])

    for command in (
        *("erase --subject x", "hold", "release", "expire", "init", "run", "sh", "auditor eli", "check --repair"),
        *("check --reindex", "search --person eli", "export --to-file", "export --look", "status; id"),
    ):
        with pytest.raises(SystemExit):
            parse(command)
    with pytest.raises(cli.Problem, match="stands for a key"):
        cli._parse(["search", "--person=Auditor dana"])
    assert not cli.execute(archive.settings, parse("search --words 'a b' --reason 'case 7'")).problems
    last = archive.run("audit").details["events"][-1]["data"]
    assert (last["person"], last["reason"], last["criteria"]) == ("auditor dana", "case 7", {"words": "a b"})
