"""docs/help-desk.md promises that a test runs each of its recipes."""

from tests.support import ROOT
from tests.support.recipes import recipes


def test_each_recipe_has_commands_and_a_test_that_follows_it():
    tests = "".join(path.read_text() for path in (ROOT / "tests/e2e").glob("test_*.py"))
    assert len(recipes()) > 20
    for title, steps in recipes().items():
        assert any(kind == "command" for kind, _text in steps), title
        assert f'follow("{title}"' in tests or f'steps("{title}"' in tests, title
