"""The runbooks as HTML, compared with a complete Markdown parser. test_monitor_pair.py fetches the page."""

import html
import re

from alert_rules import ROOT
from markdown_it import MarkdownIt

from ansible_collections.mail.ha.plugins.plugin_utils._monitoring.runbooks import runbooks_html

TEXT = (ROOT / "docs/runbooks.md").read_text()


def words(page):
    return html.unescape(re.sub(r"<small>.*?</small>|<[^>]+>", "", page)).split()


def test_the_runbooks_use_only_supported_markdown():
    assert words(runbooks_html(TEXT)) == words(MarkdownIt().enable("table").render(TEXT))


def test_every_link_has_a_target():
    page = runbooks_html(TEXT)
    assert set() < set(re.findall(r'href="#(.*?)"', page)) <= set(re.findall(r'id="(.*?)"', page))
    assert all((ROOT / path).exists() for path in re.findall(r"<small> \(([^#)]+)", page))


def test_commands_stay_text():
    assert runbooks_html("    a <b> **c** {{ .x }}") == "<pre>a &lt;b&gt; **c** &#123;&#123; .x }}</pre>"
