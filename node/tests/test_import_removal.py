"""When the importer deletes the mail that it has staged."""

import contextlib

import pytest

from ha_mail import Problem
from ha_mail.importer import cli, directory
from ha_mail.importer.settings import Settings
from ha_mail.importer.stage import Stage

ANNA = "a.test/anna"


@pytest.fixture(name="staged")
def fixture_staged(tmp_path):
    """The file of a message that the import "first" has staged."""
    with contextlib.closing(Stage(tmp_path / "stage" / ANNA)) as stage:
        stage.use_for("first")
    path = stage.directory / "messages/message"
    path.write_text("mail")
    return path


@pytest.fixture(name="uninstall")
def fixture_uninstall(tmp_path, monkeypatch):
    def uninstall(state):
        monkeypatch.setattr(directory, "imports", lambda: {ANNA: ("anna@a.test", state)})
        return cli._uninstall(Settings(str(tmp_path / "stage")))

    return uninstall


@pytest.mark.usefixtures("staged")
def test_uninstalling_deletes_the_stage_after_the_last_cut_over(uninstall, tmp_path):
    assert uninstall(directory.State("1", has_ended=True)) == 0
    assert not (tmp_path / "stage").exists()


@pytest.mark.parametrize("is_relayed", [True, False], ids=["relayed", "deferred"])
def test_uninstalling_is_refused_while_an_account_waits_for_its_cut_over(uninstall, staged, is_relayed):
    with pytest.raises(Problem, match=r"1 accounts that wait for their cut-over \(anna@a.test\)"):
        uninstall(directory.State("1", is_relayed=is_relayed))
    assert staged.exists()


def test_uninstalling_leaves_the_files_of_other_programs(uninstall, staged, tmp_path):
    others = [tmp_path / "stage" / name for name in ("notes", "a.test/notes", "other/program/lock")]
    for path in others:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    uninstall(directory.State("1", has_ended=True))
    assert not staged.exists() and all(path.exists() for path in others)


@pytest.mark.parametrize(("run_id", "stays"), [("first", True), ("second", False)])
def test_staged_mail_is_kept_only_for_the_import_that_fetched_it(staged, run_id, stays):
    with contextlib.closing(Stage(staged.parents[1])) as stage:
        stage.set_fact("progress", "half")
        stage.use_for(run_id)
        assert (staged.exists(), stage.fact("progress")) == (stays, "half" if stays else "")
