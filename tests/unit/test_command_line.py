"""Which options, limits and tags are refused, and that everything this repository passes is accepted."""

import ast
import functools
import random
import re
import string
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.data import known_variables
from ansible_collections.mail.ha.plugins.plugin_utils._startup import playbook_files
from ansible_collections.mail.ha.plugins.plugin_utils._startup.options import Options
from ansible_collections.mail.ha.plugins.plugin_utils._startup.selection import Selection

ROOT = Path(__file__).resolve().parents[2]
NAMES = sorted(path.stem for path in ROOT.glob("playbooks/[!_]*.yml") if not path.is_symlink())
GUARDS = ("check-inventory", "check-limit", "check-release")
GROUPS = {
    "all": ["lb1", "lb2", "mail1", "mail2", "ops1", "fw1", "fw2", "outside", "stranger"],
    "loadbalancers": ["lb1", "lb2"],
    "mailservers": ["mail1", "mail2"],
    "databases": ["mail1", "mail2"],
    "backups": ["ops1"],
    "firewalls": ["fw1", "fw2"],
}
OPTION = re.compile(r"""(?:-e|--extra-vars) (?:"|'?\{")?(\w+)(?:=|":)""")


@functools.cache
def read(name):
    return playbook_files.read(name if "/" in name else f"mail.ha.{name}")


@functools.cache
def settings():
    return known_variables(DataLoader(), str(ROOT / "roles"), str(ROOT / "playbooks/group_vars/all"))


def refusal(names, given):
    options = Options([read(name) for name in names.split()], given, GROUPS["all"])
    return " ".join([*options.name_errors(set, settings), *options.value_errors()])


def selection_refusal(name, limit=None, tags="all", skip="", groups=None):
    selection = Selection(groups or GROUPS, limit, frozenset(tags.split(",")), frozenset(skip.split()))
    return " ".join(selection.tag_errors([read(name)])) or selection.work_error(read(name), {})


@pytest.mark.parametrize(
    "playbook, name, expected",
    [
        *[("upgrade", name, "-e only=") for name in ("node", "nodes", "ndoe", "host", "limit", "target_hosts")],
        *[("upgrade", name, "-e only=") for name in ("upgrade_only", "only_node", "drill_target")],
        *[("upgrade", name, "-e stop_after=") for name in ("stop_afer", "stopAfter", "stop")],
        ("upgrade", "seat", "one of accept_outage"),
        ("maintenance", "only", "-e node="),
        ("site", "node", "--limit"),
        ("site", "MAIL_INTERNET", "-e mail_internet="),
        ("backup", "address", "one of"),
        ("drill", "target", "-e drill_target="),
        ("drill", "node", "-e drill_target="),
        ("check-dns", "domain", "-e check_dns_domain="),
        ("check-dns", "show_dns_domain", "-e check_dns_domain="),
        *[("check-health", name, "-e check_health_format=") for name in ("format", "output", "check_drift_format")],
        ("show-firewall-policy", "show_firewall_policy_format", "-e show_firewall_format="),
        ("migrate-store", "address", "-e accounts="),
        ("import-mail", "account", "-e address="),
        ("erase-archive", "until", "-e before="),
    ],
)
def test_the_right_name_is_suggested(playbook, name, expected):
    assert f"would ignore, expected {expected}" in refusal(playbook, {name: "mail2"})


@pytest.mark.parametrize("playbook", NAMES)
def test_slips_in_every_option_are_refused(playbook):
    generator = random.Random(playbook)
    for option in read(playbook).options:
        slips = {option.upper(), option.title(), option.replace("_", "-"), f"{option}s"}
        for index in generator.sample(range(len(option) - 1), 3) if len(option) > 3 else []:
            head, tail, letter = (option[:index], option[index:], generator.choice(string.ascii_lowercase))
            slips |= {head + tail[1:], head + letter + tail, head + letter + tail[1:], head + tail[1::-1] + tail[2:]}
        for slip in slips - set(read(playbook).options) - settings():
            assert f"expected -e {option}=" in refusal(playbook, {slip: "x"}), slip


@pytest.mark.parametrize("playbook", sorted(set(NAMES) - {"new-site"}))
def test_variables_of_sites_roles_and_awx_pass(playbook):
    own = """ticket env region datacenter owner customer version debug reason comment jump_host my_node vault_password
        change_id note_for_ops site_name ansible_user inventory_dir awx_job_id awx_user_name awx_job_template_name
        awx_project_revision awx_project_scm_branch awx_execution_node tower_job_id tower_user_email"""
    results = [f"{name.replace('-', '_')}_result" for name in NAMES]
    names = {*own.split(), *results, *settings()} - {"drill_target", "lab_only", *read(playbook).options}
    assert not refusal(playbook, dict.fromkeys(names, "mail2"))


def test_an_option_of_any_playbook_in_the_run_passes():
    assert not refusal("check-health upgrade", {"only": "mail2"})
    assert not refusal("maintenance", {"node": "mail2", "state": "enter", "mode": "fast", "stage": "production"})
    assert not refusal("check-health", {"only": "mail2", "awx_workflow_job_id": 1})
    assert refusal("upgrade", {"stop_afer": 1, "awx_workflow_job_id": 1})


@pytest.mark.parametrize(
    "play, refused",
    [
        ("{name: Upgrade a node, import_playbook: mail.ha.check_health}", True),
        ("{hosts: all, tasks: [ping: {}]}", True),
        ("{hosts: '{{ node }}'}", False),
        ("{hosts: all, roles: [own]}", False),
    ],
)
def test_a_site_s_playbook_may_read_a_selector(tmp_path, play, refused):
    (tmp_path / "own.yml").write_text(f"- {play}\n- import_playbook: mail.ha.upgrade\n")
    assert bool(refusal(str(tmp_path / "own.yml"), {"node": "mail2"})) == refused


@pytest.mark.parametrize("value", ["", " ", ",", None, [], [""]])
def test_an_empty_selector_is_refused(value):
    assert "only: found an empty value" in refusal("upgrade", {"only": value})


def test_other_values_that_would_be_ignored():
    assert "expected true or false" in refusal("migrate-store", {"back": "ture"})
    assert "expected mail2" in refusal("lab-up", {"lab_only": "mail1,mial2"})
    assert 'a word without "="' in refusal("upgrade", {"only": "mail1,", "_raw_params": "mail2"})
    assert not refusal("upgrade", {"only": "", "stop_after": 0, "accept_outage": "Yes", "awx_job_id": 1})


@pytest.mark.parametrize("playbook", NAMES)
def test_documented_options_are_declared(playbook):
    header = re.match(r"(#.*\n)*", (ROOT / f"playbooks/{playbook}.yml").read_text(encoding="utf-8"))[0]
    assert set(OPTION.findall(header)) <= set(read(playbook).options), "add them to playbooks/meta/command_line.yml"


def test_the_rules_name_only_what_exists():
    rules = playbook_files.rules()
    assert {*rules["options"], *rules["hosts"]} <= set(NAMES)
    named = {*rules["booleans"], *rules["host_options"]}.union(*rules["selectors"].values())
    assert named <= {option for name in NAMES for option in read(name).options}


def imports_check_limit(name):
    text = (ROOT / f"playbooks/{name}.yml").read_text(encoding="utf-8")
    return name == "check-limit" or any(map(imports_check_limit, re.findall(r"import_playbook: (\S+)\.yml", text)))


@pytest.mark.parametrize("playbook", sorted(set(NAMES) - set(GUARDS)))
def test_no_playbook_can_be_left_without_work(playbook):
    assert selection_refusal(playbook, ["stranger"]) or imports_check_limit(playbook)
    assert "Found --tags 'postfx'" in selection_refusal(playbook, tags="postfx")
    assert selection_refusal(playbook, skip="all")
    assert selection_refusal(playbook, groups={"all": []}) or playbook in ("new-site", "lab-down")
    assert not selection_refusal(playbook, groups=GROUPS | {"witnesses": ["stranger"]})


def test_tags_and_limit_are_judged_together():
    assert "would skip the plays on mail1, mail2" in selection_refusal("site", ["localhost", "lb1"], "postfix")
    assert "expected firewall_pair" in selection_refusal("upgrade", skip="firewall-pair")
    assert "would skip the plays on fw2" in selection_refusal("roll-firewalls", ["fw1"])
    assert "nothing to do" in selection_refusal("upgrade", tags="always")
    assert "Found no host" in selection_refusal("backup", groups=GROUPS | {"backups": []})
    assert not selection_refusal("site", ["mail1"], "postfix,haproxy", "always molecule-notest")
    assert not selection_refusal("upgrade", skip="firewall_pair")


def python_commands(source):
    """Calls such as play("site", "--tags=x", name=value), written as command lines."""
    for call in ast.walk(ast.parse(source)):
        if isinstance(call, ast.Call) and re.search("play|run|job", ast.unparse(call.func)):
            texts = [argument for argument in call.args if isinstance(argument, ast.Constant | ast.JoinedStr)]
            words = [ast.unparse(text).removeprefix("f").strip("'\"") for text in texts]
            if words and words[0].replace("_", "-") in NAMES:
                words[0] += ".yml"
            keywords = {keyword.arg for keyword in call.keywords} - {None, "check", "code", "timeout", "text", "cwd"}
            yield " ".join([*words, *(f"-e {keyword}=" for keyword in keywords)])


def repository_commands():
    """The playbooks and the text of each command in docs, messages, scripts and lab tests."""
    files = [
        "git",
        "grep",
        "-lIE",
        r"mail\.ha\.|\.yml|play",
        "--",
        ":!tests/unit",
        ":!tests/playbooks/test_ignored_arguments.py",
        ":!CHANGELOG.md",
    ]
    for name in subprocess.check_output(files, cwd=ROOT, text=True).splitlines():
        text = (ROOT / name).read_text(encoding="utf-8")
        calls = python_commands(text) if re.fullmatch(r"tests/.*\.py", name) else []
        for line in [*text.replace("\\\n", " ").splitlines(), *calls]:
            for command in re.split(r"`|\}, |  +(?=\w)", line):
                found = [(a or b).replace("_", "-") for a, b in re.findall(r"mail\.ha\.(\w+)|\b([\w-]+)\.yml", command)]
                if playbooks := [playbook for playbook in found if playbook in NAMES]:
                    arguments = re.split(r"mail\.ha\.|\.yml", command, maxsplit=1)[1]
                    yield playbooks, f"{name}: {arguments}"


def test_commands_in_the_repository_pass():
    refused, checked = [], 0
    for names, command in repository_commands():
        playbooks, given = ([read(name) for name in names], dict.fromkeys(OPTION.findall(command), "x"))
        tags = ",".join(re.findall(r"(?<!and )--tags[ =]([a-z_,]*[a-z])", command)) or "all"
        errors = [
            *Options(playbooks, given, []).name_errors(set, settings),
            *Selection(GROUPS, tags=frozenset(tags.split(","))).tag_errors(playbooks),
        ]
        refused += [f"{command}: {error}" for error in errors]
        checked += bool(given or tags != "all")
    assert checked > 200 and not refused, "\n".join(refused)


def test_awx_s_schedules_and_workflows_pass():
    jobs = yaml.safe_load((ROOT / "awx/jobs.yml").read_bytes())["awx_jobs"]
    nodes = [node for workflow in jobs["workflows"].values() for node in workflow["nodes"].values()]
    with_data = [job for job in jobs["schedules"] + nodes if "extra_data" in job]
    assert with_data and not any(refusal(job["unified_job_template"], job["extra_data"]) for job in with_data)
