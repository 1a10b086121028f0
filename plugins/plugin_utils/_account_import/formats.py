# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognizes the format of a file, and turns its rows into entries."""

from __future__ import annotations

import contextlib
import dataclasses
import re
from collections.abc import Iterator
from typing import Any

from ansible_collections.mail.ha.plugins.plugin_utils._account_import import hashes, tables, values
from ansible_collections.mail.ha.plugins.plugin_utils._account_import.tables import FileError

Entry = dict[str, Any]

# {column: its names, in lower case and without punctuation}; of several columns for the address the first name wins.
COLUMNS = {
    'address': (
        'address',
        'emailaddress',
        'email',
        'mailaddress',
        'mail',
        'emailadresse',
        'adresse',
        'username',
        'user',
        'login',
        'account',
        'mailbox',
        'source',
        'localpart',
    ),
    'domain': ('domain',),
    'password': ('password', 'passwd', 'pass', 'passwort', 'kennwort'),
    'hash': ('passwordhash', 'hash', 'crypt'),
    'quota': ('quota', 'mailboxsize', 'storage'),
    'enabled': ('enabled', 'active', 'aktiv'),
    'disabled': ('disabled',),
    'forward': ('forward', 'forwards', 'forwardto', 'forwarding'),
    'keep': ('keep', 'keepcopy'),
    'aliases': ('aliases', 'alias'),
    'destinations': ('destinations', 'destination', 'goto', 'target', 'targets'),
    'login': ('oldlogin',),
    'kind': ('kind',),
    'alias_domain': ('aliasdomain',),
}
_BY_NAME = {name: column for column, names in COLUMNS.items() for name in names}
# Only the mailbox tables of PostfixAdmin and mailcow have one of these. They store hashes, and quotas in bytes.
_OF_DATABASES = {'maildir', 'localpart', 'mailboxpathprefix'}
_RESOURCES = ('location', 'thing', 'group')
_PASSWD_LINE = re.compile(r'[^\s:,;]+:(?!\s)')
_PASSWD_QUOTA = re.compile(r'(?:userdb_)?(?:quota_rule=\*:(?:\S*:)?(storage|bytes)|quota_storage_size)=([^\s:]+)')


@dataclasses.dataclass(frozen=True)
class Options:
    """What a file may not say itself."""

    domain: str = ''
    quota_unit: str = ''
    password_scheme: str = ''
    # The file is for import-mail.yml: each password is taken as it stands, and other settings are not read.
    logins: bool = False


@dataclasses.dataclass
class Result:
    """Of all files. Each entry has a ``place``."""

    accounts: list[Entry] = dataclasses.field(default_factory=list)
    aliases: list[Entry] = dataclasses.field(default_factory=list)
    errors: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)
    # Addresses of rows with errors, so that references to them cause no additional ones.
    faulty: set[str] = dataclasses.field(default_factory=set)
    rows: int = 0

    @contextlib.contextmanager
    def at(self, place: str, column: str) -> Iterator[None]:
        """Collects the error of one cell."""
        try:
            yield
        except ValueError as error:
            self.errors.append(f'{place}, column {column}: {error}.')

    def count_row(self) -> None:
        """:raises FileError: there are too many"""
        self.rows += 1
        if self.rows > tables.MAX_ROWS:
            raise FileError(f'found over {tables.MAX_ROWS:,} rows, expected at most that; import them in several runs')


def _name(cell: str) -> tuple[str, str]:
    """Of a column, and the unit in it: "Quota (MB)"."""
    words = re.findall(r'[^\W_]+', cell.lower())
    unit = values.unit(words[-1]) if words[1:] else ''
    return ''.join(word for word in (words[:-1] if unit else words) if word != 'in'), unit


def score(row: list[str]) -> int:
    """See tables.Score."""
    found = {_BY_NAME.get(_name(cell)[0]) for cell in row[:200] if len(cell) < 40 and '@' not in cell} - {None}
    is_header = found & {'address', 'alias_domain'} or {'aliases', 'destinations'} <= found
    # One known name alone may be a user's, or a title.
    return len(found) if is_header and len(found) > 1 and not any('@' in cell for cell in row) else 0


def _password(cell: str, options: Options, expects_hash: bool) -> Entry:
    if not values.clean(cell):
        return {}
    if isinstance(cell, tables.Converted) or re.fullmatch(r'\d[.,]\d+E\+\d+', cell):
        raise ValueError('found a number or a date, which may differ from what was typed; format the column as text')
    found = {'password': cell} if options.logins else hashes.read(cell, options.password_scheme, expects_hash)
    clear = found.get('password')
    if clear is not None and (not clear or clear != clear.strip() or not clear.isprintable()):
        raise ValueError('found white space around the password, or a control character in it; remove that')
    return found


class _Table:
    def __init__(self, source: str, table: tables.Table, options: Options, result: Result) -> None:
        self.source, self.header, self.options, self.result = source, table.header, options, result
        names = [_name(cell)[0] for cell in table.header]
        self.columns: dict[str, int] = {}
        for column, spellings in COLUMNS.items():
            places = [place for spelling in spellings for place, name in enumerate(names) if name == spelling]
            if places[1:] and (column != 'address' or names[places[0]] == names[places[1]]):
                raise FileError(f'the columns {places[0] + 1} and {places[1] + 1} both mean "{column}"; keep one')
            self.columns.update({column: places[0]} if places else {})
        if 'alias_domain' in self.columns:
            raise FileError('found alias domains, which have no equivalent; give each address an alias instead')
        unused = self.columns.keys() - {'address', 'domain', 'password', 'login'} if options.logins else {'login'}
        self.columns = {column: place for column, place in self.columns.items() if column not in unused}
        if 'address' not in self.columns and 'aliases' not in self.columns:
            raise FileError('found no column "address", expected one')
        if 'address' not in self.columns:
            self.columns['address'] = self.columns.pop('aliases')
        self.is_database = bool(_OF_DATABASES & set(names)) and 'username' in names
        header_unit = _name(table.header[self.columns['quota']])[1] if 'quota' in self.columns else ''
        self.quota_unit = header_unit or options.quota_unit or ('B' if self.is_database else '')
        self.has_hashes, self.bare_passwords = False, list[str]()
        ignored = [cell.strip() for place, cell in enumerate(table.header) if place not in self.columns.values()]
        if any(ignored):
            result.notes.append(f'{source}: ignored the columns {", ".join(filter(None, ignored))}.')

    def _value(self, column: str, cell: str, entry: Entry, domain: str) -> Entry:
        if isinstance(cell, tables.Formula):
            raise ValueError('found a formula without its result; open the file in a spreadsheet, and save it')
        if column in ('password', 'hash'):
            found = _password(cell, self.options, column == 'hash' or self.is_database)
            if found and entry.keys() & {'password', 'password_hash'}:
                raise ValueError('found a password and a hash, expected one of them')
            if not self.options.password_scheme and found:
                self.has_hashes |= 'password_hash' in found
                self.bare_passwords += [entry['place']] * (found.get('password') == cell)
            return found
        text = values.clean(cell)
        if column == 'login':
            return {column: text}
        if column == 'quota':
            # A spreadsheet's number has no separator of thousands.
            text += '0' if isinstance(cell, tables.Converted) and '.' in text else ''
            return {'quota': values.quota(text, self.quota_unit)}
        if column in ('enabled', 'disabled', 'keep'):
            return {column.replace('dis', 'en'): values.switch(text) != (column == 'disabled')}
        if column == 'aliases':
            return {column: [values.address(one) for one in values.destinations(text, domain)]}
        return {column: values.destinations(text, domain)}

    def read(self, number: int, row: list[str]) -> None:
        place, result, known_errors = f'{self.source} row {number}', self.result, len(self.result.errors)
        cells = {column: row[at] for column, at in self.columns.items() if at < len(row) and values.clean(row[at])}
        if any(cell.strip() for cell in row[len(self.header) :]):
            result.errors.append(
                f'{place}, column {len(self.header) + 1}: found more cells than the header has; put a value that '
                'contains the separator in quotation marks.'
            )
            return
        if row == self.header:  # of exports that were joined
            return
        if cells.pop('kind', '') in _RESOURCES:
            result.notes.append(f'{place}: skipped a calendar resource.')
            return
        entry: Entry = {'place': place}
        domain = values.clean(cells.pop('domain', '')) or self.options.domain
        with result.at(place, self.header[self.columns['address']].strip()):
            if 'address' not in cells:
                raise ValueError('found nothing, expected an address')
            entry['address'] = values.address(values.clean(cells.pop('address')), domain)
        for column, cell in cells.items():
            with result.at(place, self.header[self.columns[column]].strip()):
                entry.update(self._value(column, cell, entry, entry.get('address', domain).rpartition('@')[2]))
        has_passwords = self.columns.keys() & {'password', 'hash'}
        is_alias = (
            'destinations' in self.columns
            and not (entry.keys() & {'password', 'password_hash'})
            and ('destinations' in cells or not has_passwords)
        )
        if len(result.errors) > known_errors:
            result.faulty.update([entry.get('address', ''), *entry.get('aliases', ())])
        elif is_alias:
            result.aliases.append({'destinations': [], **entry})
        else:
            own = [entry['address']]
            result.aliases += [
                {'place': place, 'address': alias, 'destinations': list(own), 'is_part': True}
                for alias in entry.pop('aliases', ())
            ]
            if targets := entry.pop('destinations', None):
                result.aliases.append({'place': place, 'address': own[0], 'destinations': targets})
            result.accounts.append(entry)


def _lines(text: str) -> Iterator[tuple[int, str]]:
    return ((number, line) for number, line in enumerate(text.split('\n'), 1) if line.strip()[:1] not in ('', '#'))


def _read_passwd(source: str, text: str, options: Options, result: Result) -> None:
    for number, line in _lines(text):
        result.count_row()
        place, fields, known_errors = (
            f'{source} row {number}',
            [*line.strip().split(':', 7), *[''] * 7],
            len(result.errors),
        )
        entry: Entry = {'place': place, 'enabled': not re.search(r'(^|\s)(nologin|deny)(=\S*)?(\s|$)', fields[7])}
        with result.at(place, '1 (user)'):
            entry['address'] = values.address(fields[0], options.domain)
        with result.at(place, '2 (password)'):
            is_des = not options.password_scheme and re.fullmatch('[./A-Za-z0-9]{13}', fields[1])
            entry.update(_password('{CRYPT}' * bool(is_des) + fields[1], options, expects_hash=True))
        with result.at(place, '8 (extra fields)'):
            if found := _PASSWD_QUOTA.search(fields[7]):
                entry['quota'] = values.quota(found[2], 'KB' if found[1] == 'storage' else 'B')
        if len(result.errors) > known_errors:
            result.faulty.add(entry.get('address', ''))
        else:
            result.accounts.append(entry)


def _read_virtual(source: str, text: str, options: Options, result: Result) -> None:
    """virtual(5): a line that begins with white space continues the one before."""
    logical = list[tuple[int, list[str]]]()
    for number, line in _lines(text):
        if line[0].isspace() and logical:
            logical[-1][1].append(line)
        else:
            logical.append((number, [line]))
    for number, lines in logical:
        result.count_row()
        place, (key, *rest) = f'{source} row {number}', ' '.join(lines).split(None, 1)
        if '@' not in key and '.' in key and '@' not in ''.join(rest):
            if not options.domain or key.lower() == options.domain:
                continue  # it declares a domain
            result.errors.append(
                f'{place}, column 1 (address): found a domain or a name; remove the line, or add the domain.'
            )
            continue
        entry: Entry = {'place': place}
        with result.at(place, '1 (address)'):
            entry['address'] = values.address(key.removesuffix(':'), options.domain)
        with result.at(place, '2 (destinations)'):
            entry['destinations'] = values.destinations(''.join(rest), options.domain)
        if len(entry) == 3:
            result.aliases.append(entry)
        else:
            result.faulty.add(entry.get('address', ''))


def _read_text(source: str, text: str, options: Options, result: Result) -> list[tables.Table]:
    first = [line for _number, line in _lines(text[:20_000])][:20]
    if not first:
        raise FileError('found an empty file, expected accounts or aliases')
    # Before the header: a user may be called like a column.
    if sum(bool(_PASSWD_LINE.match(line)) for line in first) > len(first) / 2:
        result.notes.append(f'{source}: read as a Dovecot passwd file.')
        _read_passwd(source, text, options, result)
    elif table := tables.of_text(text, score):
        return [table]
    elif sum(bool(re.match(r'([^\s,;]+)?\s+[^\s,;]*@', line)) for line in first) >= len(first) / 3:
        result.notes.append(f'{source}: read as a Postfix virtual map.')
        _read_virtual(source, text, options, result)
    else:
        raise FileError(
            'found no header with "address" and another known column in the first 30 rows, and neither a '
            'Dovecot passwd file '
            'nor a Postfix virtual map; add a row with the names of the columns'
        )
    return []


def read(source: str, content: bytes, options: Options, result: Result) -> None:
    """Add a file to a result.

    :param source: its name in messages
    """
    try:
        if tables.is_workbook(content):
            found, ignored = tables.of_workbook(content, score)
            if not found:
                raise FileError('found no sheet with a column such as "address" in its first 30 rows; add a header')
            result.notes += [
                f'{source}: ignored the sheet {name}, which is hidden or has no header.' for name in ignored
            ]
        else:
            found = _read_text(source, tables.decode(content), options, result)
        for table in found:
            reader = _Table(f'{source} sheet {table.sheet}' if found[1:] else source, table, options, result)
            for number, row in table.rows:
                result.count_row()
                reader.read(number, row)
            result.errors += [
                f'{place}, column password: found no known hash among hashes; write {{PLAIN}} before a '
                'password, or give -e password_scheme=PLAIN.'
                for place in reader.bare_passwords
                if reader.has_hashes
            ]
    except FileError as error:
        result.errors.append(f'{source}: {error}.')
