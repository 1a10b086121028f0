"""The lines that the journal gets."""

import pytest

from ha_mail import log


@pytest.mark.parametrize(
    ("write", "prefix"), [(log.error, "<3>"), (log.warning, "<4>"), (log.notice, "<5>"), (log.info, "")]
)
def test_a_record_has_its_priority(capsys, write, prefix):
    write("Entwürfe is 100% full")
    assert capsys.readouterr() == (f"{prefix}Entwürfe is 100% full\n", "")


def test_a_users_text_stays_in_its_line(capsys):
    log.warning("folder %s", "a\n<3>b\udcff")
    assert capsys.readouterr().out == "<4>folder a\\n<3>b\\udcff\n"
