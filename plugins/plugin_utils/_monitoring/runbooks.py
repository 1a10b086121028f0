# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The runbooks as HTML. Covers only the Markdown that they use, so that the control node needs no library for it."""

from __future__ import annotations

import html
import posixpath
import re
import textwrap

_BLOCK = re.compile(r"^```.*?^```|[^\n]+(?:\n[^\n]+)*", re.MULTILINE | re.DOTALL)
_INLINE = re.compile(r"`([^`]+)`|\*\*([^*]+)\*\*|\[([^\]]+)\]\(([^)]+)\)")


def runbooks_html(markdown: str) -> str:
    """An HTML fragment. It has no ``{``, because Prometheus runs the pages that it serves as Go templates."""
    return "\n".join(map(_block, _BLOCK.findall(html.escape(markdown)))).replace("{", "&#123;")


def _block(text: str) -> str:
    lines = text.splitlines()
    if heading := re.fullmatch(r"(#+) (.+)", text):
        tag, anchor = (f"h{len(heading[1])}", re.sub(r"[^\w -]", "", heading[2].lower()).replace(" ", "-"))
        return f'<{tag} id="{anchor}">{_inline(heading[2])}</{tag}>'
    if text.startswith(("```", "    ")):
        code = [line for line in textwrap.dedent(text).splitlines() if not line.startswith("```")]
        # A box for each command, so that one that wraps on a phone cannot be taken for two.
        return "\n".join(f"<pre>{line}</pre>" for line in code)
    if text.startswith("- "):
        return "<ul>" + _elements("li", text[2:].split("\n- ")) + "</ul>"
    if text.startswith("|"):
        head, _rule, *body = (line.strip("| ").split(" | ") for line in lines)
        rows = [_elements("th", head), *(_elements("td", cells) for cells in body)]
        return "<table>" + "".join(f"<tr>{row}</tr>" for row in rows) + "</table>"
    return _elements("p", [text])


def _elements(tag: str, texts: list[str]) -> str:
    return "".join(f"<{tag}>{_inline(text)}</{tag}>\n" for text in texts)


def _inline(text: str) -> str:
    return _INLINE.sub(_span, text)


def _span(match: re.Match[str]) -> str:
    code, bold, label, target = match.groups()
    if code:
        return f"<code>{code}</code>"
    if bold:
        return f"<strong>{_inline(bold)}</strong>"
    if target.startswith(("#", "https://")):
        return f'<a href="{target}">{_inline(label)}</a>'
    # Monitors do not serve the other documents.
    return f"{_inline(label)}<small> ({posixpath.normpath(f'docs/{target}')})</small>"
