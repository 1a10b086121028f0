"""host-firewall beside an nft that keeps what it loads in a file: what is in force, what was confirmed, and the way back."""

import pathlib

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[2]


@pytest.fixture(name="node")
def fixture_node(stand_ins, tmp_path):
    """The program, with the rules "old" confirmed and in force, and "new" wanted."""
    kernel = tmp_path / "kernel"
    stand_ins.put(
        "nft",
        f"""case "$*" in
"-f "*) grep -q broken "$2" && exit 1; cp "$2" {kernel} ;;
*list*) cat {kernel} ;;
*destroy*) rm {kernel} ;;
esac""",
    )
    stand_ins.put("systemctl")
    stand_ins.put("systemd-run")
    (tmp_path / "etc").mkdir()
    for name, value in {"count": 300, "max": 8192, "buckets": 8192}.items():
        (tmp_path / f"nf_conntrack_{name}").write_text(f"{value}\n")
    program = stand_ins.program(
        "roles/host_firewall/files/host-firewall",
        ("/etc/ha-mail/host-firewall", tmp_path / "etc"),
        ("=/run/", f"={tmp_path}/"),
        ("/proc/sys/net/netfilter", tmp_path),
    )

    class Node:
        """Its files and its answers."""

        wanted, active, rules = tmp_path / "etc/wanted.nft", tmp_path / "etc/active.nft", kernel
        connections = tmp_path / "etc/connections"

        @staticmethod
        def tracking(name):
            """A file of the kernel about the connections that it tracks."""
            return tmp_path / f"nf_conntrack_{name}"

        @staticmethod
        def run(*words):
            """Exit code and what was said."""
            return stand_ins.run(program, *words)

        @staticmethod
        def armed():
            """The services that were started to take rules back."""
            return [line for line in stand_ins.asked() if line.startswith("systemd-run")]

    Node.active.write_text("old\n")
    Node.wanted.write_text("old\n")
    assert Node.run("load") == (0, "") and Node.run("status") == (0, "active\n")
    Node.wanted.write_text("new\n")
    return Node


def test_new_rules_are_kept_when_they_are_confirmed(node):
    assert node.run("status") == (0, "pending: the wanted rules are not the active ones\n")
    node.armed()
    assert node.run("arm", "45") == (0, "")
    assert len(node.armed()) == 1 and node.rules.read_text() == "new\n" and node.active.read_text() == "old\n"
    assert node.run("confirm") == (0, "")
    assert node.active.read_text() == "new\n" and node.run("status") == (0, "active\n")
    assert node.run("rollback") == (0, "") and node.rules.read_text() == "new\n", "it comes too late"


def test_they_are_taken_back_when_they_are_not(node):
    node.run("arm", "45")
    code, said = node.run("rollback")
    assert code == 0 and "were not confirmed and have been taken back" in said and node.rules.read_text() == "old\n"
    code, said = node.run("confirm")
    assert code == 1 and "have already been taken back" in said and node.active.read_text() == "old\n"


def test_rules_that_do_not_load_are_taken_back_at_once(node):
    node.wanted.write_text("broken\n")
    assert node.run("arm", "45")[0] == 1
    assert node.rules.read_text() == "old\n" and node.run("confirm")[0] == 1


def test_the_first_rules_leave_none_behind(node):
    node.active.unlink()
    node.run("arm", "45")
    assert node.run("rollback")[0] == 0 and not node.rules.exists()


def test_what_was_changed_by_hand_is_seen(node):
    node.wanted.write_text("old\n")
    node.rules.write_text("old\nand more\n")
    assert node.run("status") == (0, "pending: the table in the kernel is not what was loaded\n")
    assert node.run("load") == (0, "") and node.run("status") == (0, "active\n")


def test_room_is_made_for_the_connections_of_the_site(node):
    node.connections.write_text("64000\n")
    assert node.run("room") == (0, "made room for 64000\n300 of 64000 connections are tracked\n")
    assert node.run("room") == (0, "300 of 64000 connections are tracked\n")
    assert [node.tracking(name).read_text() for name in ("max", "buckets")] == ["64000\n"] * 2


def test_room_is_made_at_every_boot_and_never_less_than_there_was(node):
    node.connections.write_text("64000\n")
    assert node.run("load") == (0, "") and node.tracking("max").read_text() == "64000\n"
    node.tracking("max").write_text("262144\n")
    assert node.run("load") == (0, "") and node.run("room") == (0, "300 of 262144 connections are tracked\n")
    assert node.tracking("max").read_text() == "262144\n"


def test_a_container_says_that_the_number_is_its_hosts(node):
    node.connections.write_text("64000\n")
    node.tracking("buckets").unlink()
    node.tracking("buckets").mkdir()  # nobody can write that, root neither
    code, said = node.run("room")
    assert code == 0 and said.startswith(
        "300 of 8192 connections are tracked\nexpected room for 64000, but the kernel keeps its number: in a container "
    )
    assert node.run("load") == (0, ""), "rules are loaded all the same"


def test_a_table_that_is_nearly_full_is_told(node):
    node.wanted.write_text("old\n")
    node.tracking("count").write_text("6500\n")
    assert node.run("status") == (0, "active\n")
    node.tracking("count").write_text("6600\n")
    code, said = node.run("status")
    assert code == 0 and said.startswith(
        "nearly full: 6600 of 8192 connections are tracked, and beyond that new ones are dropped; look who "
    )


def test_another_word_is_refused(node):
    assert node.run("stop") == (
        2,
        f"usage: {node.wanted.parents[1]}/bin/program-host-firewall status | arm SECONDS | confirm | rollback | load | room\n",
    )
