"""Which clock is right: check-clock beside a stand-in for chronyc, with answers in the form of chrony 4."""

import pytest

PROGRAM = "node/bin/check-clock"
TRACKING = "C0000201,192.0.2.1,3,1766280000.1,{off},0.0001,0.0001,-1.5,0.001,0.05,0.01,0.001,64.2,{leap}"
ALONE = "00000000,,0,0.000000000,0.000000000,0.000000000,0.000000000,0.000,0.000,0.000,1.000000000,1.000000000,0.0,Not synchronised"
SOURCE = "^,{state},192.0.2.{number},2,6,{reach},35,0.000012,0.000013,0.0004"


@pytest.fixture(name="look")
def fixture_look(stand_ins, tmp_path):
    """A function that runs the program; it returns the exit code and what was said."""

    def run(tracking, *sources, options="-F 1"):
        (tmp_path / "chrony").write_text(f'# Written by role base.\nDAEMON_OPTS="{options}"\n', encoding="utf-8")
        (tmp_path / "tracking").write_text(tracking + "\n", encoding="utf-8")
        (tmp_path / "sources").write_text("".join(f"{source}\n" for source in sources), encoding="utf-8")
        stand_ins.put("chronyc", f"cat {tmp_path}/$3")
        return stand_ins.run(stand_ins.program(PROGRAM, ("/etc/default/", f"{tmp_path}/")))

    return run


def source(number=1, state="*", reach="377"):
    return SOURCE.format(number=number, state=state, reach=reach)


def test_a_clock_that_follows_a_server(look):
    assert look(TRACKING.format(off="-0.000123000", leap="Normal"), source(), source(2, "-", "1")) == (
        0,
        "off by 0.000123 s\n",
    )


@pytest.mark.parametrize(
    "tracking, sources, words",
    [
        (ALONE, [], "the clock follows no time server: none is known. Let UDP port 123 out"),
        (
            ALONE,
            [source(1, "?", "0"), source(2, "?", "0")],
            "the clock follows no time server: none of 192.0.2.1, 192.0.2.2 answers.",
        ),
        # chronyd goes on as if nothing were when all that it followed have fallen silent.
        (TRACKING.format(off="0.000100000", leap="Normal"), [source(1, "?", "0")], "none of 192.0.2.1 answers."),
        (ALONE, [source(1, "x"), source(2, "x")], "192.0.2.1, 192.0.2.2 answer, and chronyd trusts none of them yet"),
        (
            TRACKING.format(off="-2.250000000", leap="Normal"),
            [source()],
            "the clock of this node is off by 2.250 s, expected 0.5 s at the most; look at",
        ),
    ],
)
def test_one_that_is_not_right_is_named_with_the_reason(look, tracking, sources, words):
    code, said = look(tracking, *sources)
    assert code == 1 and words in said


def test_in_a_container_the_clock_is_its_hosts(look):
    assert look(ALONE, source(1, "?", "0"), options="-F -1 -x") == (
        0,
        "no time server to compare with (none of 192.0.2.1 answers); the clock is its host's\n",
    )
    code, said = look(TRACKING.format(off="1.000000000", leap="Normal"), source(), options="-F -1 -x")
    assert code == 1 and said.startswith("the clock of the machine on which this container runs is off by 1.000 s")


def test_no_answer_is_no_success(look, stand_ins, tmp_path):
    look(ALONE)
    stand_ins.put("chronyc", "echo 506 Cannot talk to daemon; exit 1")
    assert stand_ins.run(stand_ins.program(PROGRAM, ("/etc/default/", f"{tmp_path}/"))) == (
        1,
        "chronyd does not answer: 506 Cannot talk to daemon\n",
    )
