# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is wrong with the text of one file of an inventory: line, cause and way out. What is in the file may be a password, and is never quoted."""

from __future__ import annotations

import codecs
import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import yaml

from ansible_collections.mail.ha.plugins.plugin_utils._inventory.finding import WARNING, finding

_LOADER = getattr(yaml, 'CSafeLoader', yaml.SafeLoader)
_LINE_ENDS = re.compile('\r\n|[\r\n\x85\u2028\u2029]')
_TAGS = ('tag:yaml.org,2002:', '!vault', '!unsafe')
_COLON_INSIDE = re.compile(r'^\s*(?:- +)*[^\s"\'{\[][^:]*:\s+[^\s"\'{\[].*:(\s|$)')
_BEHIND_QUOTE = re.compile(r':\s+(["\']).*\1.*\S')
_KEY = re.compile(r'\s*(- )?[\w.-]+:(\s|$)')
_KEY_WITHOUT_BLANK = re.compile(r'^\s*(?:- +)*[\w.-]+:\S')
_NO_BREAK = re.compile('[^#"\']*:\u00a0| *\u00a0')
_TYPOGRAPHIC = '\u201c\u201d\u201e\u201f\u2018\u2019\u201a\u201b\u00ab\u00bb'
_QUOTES = 'write it in single quotes'
_TEMPLATE_BARE = 'a value begins with {{ and has no quotes', 'quotes around it', 'write it in double quotes'
_BARE = (
    (re.compile(r'[:\-,\[{]\s+\{\{'), _TEMPLATE_BARE),
    (
        re.compile(r'[:\-,\[{]\s+\{[A-Z][A-Z0-9.-]*\}[^\s,}\]]'),
        ('a password hash has no quotes', 'quotes around it', _QUOTES),
    ),
)
_WHOLE_LINES = (
    (
        re.compile('<<<<<<< |>>>>>>> '),
        (
            'a merge in git has left both versions here',
            'one of them',
            'remove the other, and the lines <<<<<<<, ======= and >>>>>>>',
        ),
    ),
    (
        re.compile('```'),
        ('a fence of a README or a chat was copied too', 'only what stands between the two', 'remove both'),
    ),
)
_NO_BREAK_SPACE = (
    'there is a no-break space, as web pages and word processors have it',
    'a blank',
    'retype the blanks of this line',
)
_NO_COLON = 'there is no colon with a blank behind it', 'NAME: VALUE', 'add what is missing'
# What YAML says, whether it is about where it began to read something or where it stumbled, and what we say.
_PROBLEMS = (
    (
        'alias|start any token|node content|comment or line break',
        True,
        'a value begins with {sign} and has no quotes',
        'quotes around it',
        _QUOTES,
    ),
    ('end of stream', True, 'the quote that begins here has no end', 'the same quote at the end', 'add it'),
    (
        'escape',
        False,
        'there is a backslash in double quotes',
        'single quotes, where it is a backslash',
        'write the value in single quotes',
    ),
    ('another document', False, 'a line --- begins a second document', 'one', 'remove that line'),
    (
        'block sequence',
        False,
        "'- ' begins a list in the middle of a line",
        'each entry on a line of its own',
        'begin a new line there, or write the text in quotes',
    ),
    ("expected ':'", True, *_NO_COLON),
)


class Slip(NamedTuple):
    """Something that is wrong in a line; see inventory_finding.finding for the rest."""

    line: int
    found: str
    expected: str
    remedy: str
    severity: str = 'error'


def check_variables(name: str, content: bytes) -> list[dict[str, Any]]:
    """Check a file of group_vars or host_vars, as findings; ``name`` is what the file is called in them."""
    return _findings(name, content, _names_and_values)


def check_hosts(name: str, content: bytes) -> list[dict[str, Any]]:
    """Check a file of hosts in YAML."""
    return _findings(name, content, _groups)


def check_other(name: str, content: bytes) -> list[dict[str, Any]]:
    """Check a file that Ansible reads as a list of hosts, for it lies among those: the words of a list of passwords would become hosts."""
    section = ''
    for line in re.split(b'[\r\n]+', content):
        words = line.split(b' #')[0].split()
        if not words or words[0].startswith((b'#', b';')):
            continue
        if words[0].startswith(b'['):
            section = line.decode('latin-1').strip(' []\t')
        elif not section.endswith((':vars', ':children')) and not (
            re.fullmatch(rb'[\w.:\[\]-]+', words[0]) and (len(words) == 1 or b'=' in words[1])
        ):
            return [
                finding(
                    name,
                    'Ansible reads each file beside the hosts as a list of hosts, and this is none',
                    'hosts files only',
                    'move it to the folder files/ there',
                )
            ]
    return []


def described_hosts(content: bytes) -> list[str]:
    """Hosts to which a file in YAML gives variables."""
    return list(_described(yaml.compose(content.decode('utf-8-sig'), Loader=_LOADER)))


def _findings(name: str, content: bytes, look: Any) -> list[dict[str, Any]]:
    return [
        finding(f'{name}:{slip.line}', slip.found, slip.expected, slip.remedy, severity=slip.severity)
        for slip in _slips(content, look)
    ]


def _slips(content: bytes, look: Any) -> list[Slip]:
    """The first thing that makes the file unreadable, or all that would be misread."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) or b'\0' in content[:200]:
        return [Slip(1, 'the file is saved as UTF-16', 'UTF-8', 'save it as UTF-8')]
    try:
        text = content.decode('utf-8-sig')
    except UnicodeDecodeError as error:
        line = len(_LINE_ENDS.split(content[: error.start].decode('latin-1').replace('\x85', ' ')))
        return [
            Slip(
                line,
                'a letter is saved in another encoding, as Windows-1252 or latin-1',
                'UTF-8',
                'save the file as UTF-8',
            )
        ]
    try:
        json.loads(text)  # Ansible tries it first, and JSON may have tabs
        return []
    except ValueError:
        pass
    lines = [*_LINE_ENDS.split(text), '']
    try:
        root = yaml.compose(text, Loader=_LOADER)
    except yaml.YAMLError as error:
        return [_cause(lines, error)]
    return [] if root is None or root.tag == 'tag:yaml.org,2002:null' else list(look(root, lines))


def _cause(lines: list[str], error: yaml.YAMLError) -> Slip:
    """Why YAML could not read it, in the words of somebody who typed it."""
    mark = getattr(error, 'problem_mark', None)
    if mark is None:
        line = len(_LINE_ENDS.split('\n'.join(lines)[: getattr(error, 'position', 0)]))
        return Slip(line, 'there is a character that cannot be seen', 'text', 'delete the line and retype it')
    begin = getattr(error, 'context_mark', None) or mark
    problem = str(getattr(error, 'problem', ''))
    return _by_lines(lines, mark, begin) or _by_problem(lines, problem, mark, begin) or _by_layout(lines, mark.line)


def _by_lines(lines: list[str], mark: yaml.Mark, begin: yaml.Mark) -> Slip | None:
    """What is wrong in any case, and makes YAML stumble there or later."""
    for number, line in enumerate(lines[: mark.line + 1], 1):
        for pattern, words in _WHOLE_LINES:
            if pattern.match(line):
                return Slip(number, *words)
        if _NO_BREAK.match(line):
            return Slip(number, *_NO_BREAK_SPACE)
        if '\t' in line[: len(line) - len(line.lstrip())] and number > begin.line:
            return Slip(number, 'a tab indents it', 'blanks', 'replace the tabs at the beginnings of lines by blanks')
    for place in (mark, begin):
        for pattern, words in _BARE:
            if pattern.search(lines[place.line]):
                return Slip(place.line + 1, *words)
    return None


def _by_problem(lines: list[str], problem: str, mark: yaml.Mark, begin: yaml.Mark) -> Slip | None:
    """Where YAML's own words tell enough."""
    place = mark if 'alias' in problem else begin
    sign = lines[place.line][place.column : place.column + 1]
    if "expected ','" in problem:
        # Where the bracket was never closed, the next line is the one that surprises.
        place = begin if mark.line > begin.line and _KEY.match(lines[mark.line]) else mark
        return Slip(
            place.line + 1,
            f'the list or mapping that begins with {sign} in line {begin.line + 1} lacks a comma or its end',
            f"'{'}' if sign == '{' else ']'}' at its end",
            f'add what is missing; a text that begins with {sign} needs single quotes',
        )
    if lines[mark.line][mark.column : mark.column + 1] in (']', '}'):
        return Slip(
            mark.line + 1,
            'a bracket ends here that never began',
            'as many beginnings as ends',
            'remove it, or add what is missing',
        )
    for words, at_begin, found, expected, remedy in _PROBLEMS:
        if re.search(words, problem):
            return Slip((begin if at_begin else mark).line + 1, found.format(sign=sign), expected, remedy)
    return None


def _by_layout(lines: list[str], line: int) -> Slip:
    """The rest is about colons and quotes within a line, or how lines lie below each other."""
    if _COLON_INSIDE.match(lines[line]):
        return Slip(line + 1, 'the value has a colon and no quotes', 'quotes around it', _QUOTES)
    if _BEHIND_QUOTE.search(lines[line]):
        return Slip(
            line + 1,
            'the value goes on behind its closing quote',
            'the quote at its end',
            "write it in single quotes, and each ' within as ''",
        )
    above = next((number for number in range(line - 1, -1, -1) if lines[number].split('#')[0].strip()), None)
    if above is not None and not re.search(r':(\s|$)', lines[above]):
        return Slip(above + 1, *_NO_COLON)
    return Slip(
        line + 1,
        'it is indented otherwise than what it belongs to',
        'as many blanks as before its neighbours',
        'move it',
    )


def _names_and_values(root: yaml.Node, lines: list[str]) -> Iterator[Slip]:
    """What YAML reads, but otherwise than it was meant."""
    if not isinstance(root, yaml.MappingNode):
        found = (
            'there is no blank behind the colon'
            if _KEY_WITHOUT_BLANK.match(lines[root.start_mark.line])
            else 'the file holds a list or a text'
        )
        yield Slip(
            root.start_mark.line + 1,
            found,
            'NAME: VALUE',
            'write the name of the variable first, and a colon and a blank behind it',
        )
        return
    yield from _misread(root, lines, '', set())


def _misread(node: yaml.Node, lines: list[str], key: str, seen: set[int]) -> Iterator[Slip]:
    if id(node) in seen:
        return
    seen.add(id(node))
    if isinstance(node, yaml.ScalarNode):
        slip = _misread_text(node, lines, key)
        if slip:
            yield slip
    elif isinstance(node, yaml.SequenceNode):
        for item in node.value:
            yield from _misread(item, lines, key, seen)
    else:
        for name, value in node.value:
            if not isinstance(name, yaml.ScalarNode):
                yield Slip(name.start_mark.line + 1, *_TEMPLATE_BARE)
                continue
            yield from _misread(name, lines, '', seen)
            yield from _misread(value, lines, str(name.value), seen)


def _misread_text(node: yaml.ScalarNode, lines: list[str], key: str) -> Slip | None:
    number, text = node.start_mark.line + 1, node.value
    first = lines[node.start_mark.line][node.start_mark.column : node.start_mark.column + 1]
    lost = first == '&' and not node.style and ' ' not in lines[number - 1][node.start_mark.column :].rstrip()
    if lost or not node.tag.startswith(_TAGS):
        return Slip(number, f'a value begins with {first} and has no quotes', 'quotes around it', _QUOTES)
    if node.style:
        return None
    if '\u00a0' in text and (text[0] == '\u00a0' or ':\u00a0' in text):
        return Slip(number, *_NO_BREAK_SPACE)
    if len(text) > 1 and text[0] in _TYPOGRAPHIC and text[-1] in _TYPOGRAPHIC:
        return Slip(
            number,
            'the value stands in typographic quotes, which become part of it',
            'straight ones',
            'retype them, as " or \'',
        )
    if key.endswith('password') and re.match(r'\s+#', lines[node.end_mark.line][node.end_mark.column :]):
        return Slip(
            number,
            'what follows # is a comment, and no part of the password',
            'quotes, if it is a part',
            _QUOTES,
            WARNING,
        )
    return None


def _groups(root: yaml.Node, lines: list[str]) -> Iterator[Slip]:
    """The hosts file has groups, with hosts, children and vars in them."""
    yield from _names_and_values(root, lines)
    if isinstance(root, yaml.MappingNode) and 'plugin' not in [name.value for name, _value in root.value]:
        yield from _not_named(root)


def _not_named(groups: yaml.MappingNode) -> Iterator[Slip]:
    for _name, group in groups.value:
        for part, value in group.value if isinstance(group, yaml.MappingNode) else []:
            if part.value in ('hosts', 'children', 'vars') and isinstance(value, yaml.SequenceNode):
                yield Slip(
                    value.start_mark.line + 1,
                    f'{part.value} is a list',
                    'names with a colon behind each',
                    "write 'NAME:' instead of '- NAME'",
                )
            elif part.value == 'children' and isinstance(value, yaml.MappingNode):
                yield from _not_named(value)


def _described(groups: yaml.Node | None) -> Iterator[str]:
    for _name, group in groups.value if isinstance(groups, yaml.MappingNode) else []:
        for part, value in group.value if isinstance(group, yaml.MappingNode) else []:
            if part.value == 'children':
                yield from _described(value)
            elif part.value == 'hosts' and isinstance(value, yaml.MappingNode):
                yield from (
                    host.value
                    for host, variables in value.value
                    if isinstance(variables, yaml.MappingNode) and variables.value
                )
