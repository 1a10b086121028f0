"""What mail-store-unfinished removes of a copy of the mail, and what it leaves alone."""

import os

PROGRAM = "node/bin/mail-store-unfinished"


def test_only_what_glusterfs_did_not_finish_is_removed(stand_ins, tmp_path):
    # Ordinary users may set no trusted attribute.
    program = stand_ins.program(PROGRAM, ("trusted.gfid", "user.gfid"), ("YOUNG = 5", "YOUNG = -1"))
    brick = tmp_path / "brick"
    for folder in ("alpha.test/anna", "alpha.test/half", ".glusterfs/00", "alpha.test/full", "alpha.test/empty"):
        (brick / folder).mkdir(parents=True)
    for name, text in {
        "alpha.test/anna/letter": "text",
        "alpha.test/anna/none yet": "",
        "alpha.test/anna/h\u00e4lf": "",
        ".glusterfs/lock": "",
        "alpha.test/full/of others": "",
        "half": "",
    }.items():
        (brick / name).write_text(text, encoding="utf-8")
    for name in ("alpha.test", "alpha.test/anna", "alpha.test/empty", "alpha.test/anna/none yet"):
        os.setxattr(brick / name, "user.gfid", b"0123456789abcdef")
    code, said = stand_ins.run(program, brick)
    assert (code, sorted(said.splitlines())) == (0, ["alpha.test/anna/h\u00e4lf", "alpha.test/half", "half"])
    left = {str(path.relative_to(brick)) for path in brick.rglob("*")}
    assert left == {
        "alpha.test",
        "alpha.test/anna",
        "alpha.test/anna/letter",
        "alpha.test/anna/none yet",
        "alpha.test/empty",
        "alpha.test/full",
        "alpha.test/full/of others",
        ".glusterfs",
        ".glusterfs/00",
        ".glusterfs/lock",
    }
    assert stand_ins.run(program, brick) == (0, "")


def test_what_may_just_be_being_made_stays(stand_ins, tmp_path):
    (tmp_path / "new").touch()
    assert stand_ins.run(stand_ins.program(PROGRAM, ("trusted.gfid", "user.gfid")), tmp_path) == (0, "")
    assert (tmp_path / "new").exists()
