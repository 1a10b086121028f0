"""With the callback `mail.ha.preload`, a run compiles each template once, and every result stays the same."""

import json
import os

import pytest

from ansible_collections.mail.ha.plugins.plugin_utils._startup import compiled_templates
from tests.support import playbooks

# Jinja's lexer asks for the extension's text once for each compilation.
COUNTER = """
import os
from jinja2.ext import Extension
class Counter(Extension):
    def preprocess(self, source, name, filename=None):
        with open(os.environ["COMPILED"], "a") as file:
            print(source.strip(), file=file)
        return source
"""
# The same text means something else in a variable, in a condition, in a template file and with other options.
TEXT = "{{ 'a\\nb' }}{% if true %}\n{{ number }}{% endif %}"
TASKS = [
    {"set_fact": {"seen": "{{ seen + [shared] }}"}, "when": "number > 0", "vars": {"number": 1}},
    {"set_fact": {"seen": "{{ seen + [shared] }}"}, "when": "number > 0", "vars": {"number": 0}},
    {"set_fact": {"seen": "{{ seen + [shared] }}"}, "when": "number > 0", "vars": {"number": 2}},
    {"template": {"src": "text.j2", "dest": "{{ playbook_dir }}/trimmed"}},
    {"template": {"src": "text.j2", "dest": "{{ playbook_dir }}/untrimmed", "trim_blocks": False}},
    {"copy": {"content": "{{ seen | to_json }}", "dest": "{{ playbook_dir }}/seen"}},
]


def play(folder, callbacks):
    """The files that the play wrote, and the templates that it compiled."""
    folder.mkdir()
    (folder / "counter.py").write_text(COUNTER)
    (folder / "text.j2").write_text(TEXT)
    variables = {"seen": [], "shared": TEXT, "number": 3}
    plays = [{"hosts": "localhost", "gather_facts": False, "vars": variables, "tasks": TASKS}]
    (folder / "play.yml").write_text(json.dumps(plays))
    environment = {
        "ANSIBLE_CALLBACKS_ENABLED": callbacks,
        "ANSIBLE_JINJA2_EXTENSIONS": "counter.Counter",
        "PYTHONPATH": f"{folder}:{os.environ.get('PYTHONPATH', '')}",
        "COMPILED": str(folder / "compiled"),
    }
    playbooks.run("-i", "localhost,", "-c", "local", folder / "play.yml", env=environment, timeout=600)
    files = {name: (folder / name).read_text() for name in ("seen", "trimmed", "untrimmed")}
    return files, (folder / "compiled").read_text().splitlines()


def test_results_are_the_same_with_fewer_compilations(tmp_path):
    files, compiled = play(tmp_path / "with", "mail.ha.preload")
    plain_files, plain_compiled = play(tmp_path / "without", "ansible.posix.timer")
    assert files == plain_files
    assert files == {"seen": json.dumps(["a\\nb1", "a\\nb2"]), "trimmed": "a\nb3", "untrimmed": "a\nb\n3"}
    assert [compiled.count(text) for text in ("{{ seen + [shared] }}", "number > 0")] == [1, 1]
    assert [plain_compiled.count(text) for text in ("{{ seen + [shared] }}", "number > 0")] == [2, 3]


def in_a_child(function):
    if not (pid := os.fork()):
        function()
        os._exit(0)
    assert os.waitpid(pid, 0)[1] == 0


@pytest.mark.parametrize("kept_bytes", [1, 8, 20])
def test_a_record_that_a_full_disk_has_cut_is_never_used(kept_bytes):
    templates = compiled_templates.CompiledTemplates()
    in_a_child(lambda: templates.add("whole", compile("1", "", "eval")))
    size = os.fstat(templates._file.fileno()).st_size
    in_a_child(lambda: templates.add("cut", compile("2", "", "eval")))
    templates._file.truncate(size + kept_bytes)
    in_a_child(lambda: templates.add("later", compile("3", "", "eval")))
    templates.collect()
    assert [templates.get(key) for key in ("whole", "cut", "later")] == [compile("1", "", "eval"), None, None]


def test_the_number_of_templates_is_limited(monkeypatch):
    monkeypatch.setattr(compiled_templates, "MAX_TEMPLATES", 2)
    templates = compiled_templates.CompiledTemplates()
    for key in "abc":
        in_a_child(lambda key=key: templates.add(key, compile("1", "", "eval")))
    templates.collect()
    assert [bool(templates.get(key)) for key in "abc"] == [True, True, False]
