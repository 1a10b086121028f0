"""The lines that the journal gets."""

import logging

import pytest

from ha_mail import log


@pytest.mark.parametrize(
    ("write", "prefix"), [(log.error, "<3>"), (log.warning, "<4>"), (log.notice, "<5>"), (log.info, "")]
)
def test_a_record_has_its_priority(capsys, write, prefix):
    write("Entwürfe is 100% full")
    assert capsys.readouterr() == (f"{prefix}Entwürfe is 100% full\n", "")


def test_a_users_text_stays_in_its_line(capsys, monkeypatch):
    # Without pytest's own handlers: they would put the raw surrogate into a report, which xdist cannot transfer.
    logger = logging.getLogger("ha_mail")
    monkeypatch.setattr(logger, "handlers", [each for each in logger.handlers if each.__module__ == log.__name__])
    log.warning("folder %s", "a\n<3>b\udcff")
    assert capsys.readouterr().out == "<4>folder a\\n<3>b\\udcff\n"
