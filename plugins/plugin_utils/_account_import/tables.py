# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the bytes of a file to rows of cells, however a spreadsheet or a database has saved it."""

from __future__ import annotations

import codecs
import csv
import io
import itertools
import re
import warnings
import zipfile
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

MAX_BYTES, MAX_ROWS = 200_000_000, 500_000
# An xlsx file is compressed XML, which takes about 40 bytes for each cell.
MAX_UNPACKED_BYTES = 1_000_000_000
HEADER_WITHIN_ROWS = 30
DELIMITERS = ',;\t|'
_MARKS = (
    (codecs.BOM_UTF32_LE, 'utf-32'),
    (codecs.BOM_UTF32_BE, 'utf-32'),
    (codecs.BOM_UTF8, 'utf-8-sig'),
    (codecs.BOM_UTF16_LE, 'utf-16'),
    (codecs.BOM_UTF16_BE, 'utf-16'),
)


class FileError(ValueError):
    """A file cannot be read at all."""


class Converted(str):
    """A cell that the spreadsheet has stored as a number or a date, so it may differ from what was typed."""

    __slots__ = ()


class Formula(str):
    """A cell whose result the workbook does not have, because a program wrote it."""

    __slots__ = ()


class Table(NamedTuple):
    """The rows below a header, each with its number in the file."""

    sheet: str
    header: list[str]
    rows: Iterator[tuple[int, list[str]]]


# How many columns of a row are known names; 0 if it is no header.
Score = Callable[[list[str]], int]


def decode(content: bytes) -> str:
    """With LF line ends. Text that is neither marked nor valid UTF-8 is taken as Windows-1252."""
    start = content[:400]
    encoding = next((name for mark, name in _MARKS if content.startswith(mark)), '')
    if not encoding and start.count(0) > len(start) // 4:
        encoding = 'utf-16-le' if start[1::2].count(0) > start[::2].count(0) else 'utf-16-be'
    for name in [encoding] if encoding else ['utf-8', 'cp1252']:
        try:
            text = content.decode(name)
        except UnicodeDecodeError as error:
            if name == 'utf-8' and re.search(rb'\xc3[\x80-\xbf]', content):
                row = content.count(b'\n', 0, error.start) + 1
                raise FileError(f'row {row} is not UTF-8, but others are; save all in one encoding') from None
            continue
        if '\0' not in text:
            return re.sub(r'\r+\n?', '\n', text) if '\r\r\n' in text else text.replace('\r\n', '\n').replace('\r', '\n')
    raise FileError('found a binary file, expected text in UTF-8, UTF-16 or Windows-1252, or an xlsx file')


def _find_header(sheet: str, rows: Iterable[list[str]], score: Score) -> Table | None:
    numbered = enumerate(rows, 1)
    first = list(itertools.islice(numbered, HEADER_WITHIN_ROWS))
    # A title may look like a header of one column.
    number, header = max(first, key=lambda row: score(row[1]), default=(0, []))
    if not score(header):
        return None
    rest = itertools.chain(first[number:], numbered)
    return Table(sheet, header, (row for row in rest if any(cell.strip() for cell in row[1])))


def _csv_rows(text: str, delimiter: str, is_spaced: bool, strict: bool) -> Iterator[list[str]]:
    quoting: Any = csv.QUOTE_NONE if delimiter == '\t' and not re.search(r'(?m)(^|\t)"', text) else csv.QUOTE_MINIMAL
    reader = csv.reader(
        io.StringIO(text), delimiter=delimiter, skipinitialspace=is_spaced, quoting=quoting, strict=strict
    )
    count = 0
    try:
        for row in reader:
            count += 1
            yield row
    except csv.Error:
        if strict:
            raise FileError(
                f'row {count + 1}: found a quotation mark that is not closed before the next column, expected CSV'
            ) from None


def of_text(text: str, score: Score) -> Table | None:
    """None if no row looks like a header."""
    start = text[:100_000]
    tables = {one: _find_header('', _csv_rows(start, one, False, strict=False), score) for one in DELIMITERS}
    found = {delimiter: table for delimiter, table in tables.items() if table}
    if not found:
        return None
    delimiter = max(found, key=lambda one: (score(found[one].header), len(found[one].header)))
    is_spaced = any(cell.startswith(' ') for cell in found[delimiter].header)
    return _find_header('', _csv_rows(text, delimiter, is_spaced, strict=True), score)


def _cell(value: object) -> str:
    if value is None or isinstance(value, str):
        return value or ''
    return Converted(int(value) if isinstance(value, float) and value.is_integer() else value)


def _mark_formulas(rows: list[list[str]], sheet: Any) -> None:
    """:param sheet: the same, read with formulas in place of their results"""
    sheet.reset_dimensions()
    formulas = [
        (row, place)
        for row, cells in zip(rows, sheet.rows, strict=False)
        for place, cell in enumerate(cells)
        if cell.data_type == 'f'
    ]
    # One formula may well give an empty text.
    if not any(row[place] for row, place in formulas):
        for row, place in formulas:
            row[place] = Formula('=')


def is_workbook(content: bytes) -> bool:
    """:raises FileError: it is one of the binary format before xlsx"""
    if content.startswith(b'\xd0\xcf\x11\xe0'):
        raise FileError('found an xls file or an encrypted workbook, expected xlsx or CSV; save it as one of these')
    return content.startswith(b'PK\x03\x04')


def of_workbook(content: bytes, score: Score) -> tuple[list[Table], list[str]]:
    """The sheets that have a header, and the names of the others that are not empty."""
    try:
        import openpyxl  # noqa: PLC0415 - only this format needs it
    except ImportError:
        raise FileError('xlsx files need the Python package openpyxl; install it, or save the file as CSV') from None
    found, ignored = list[Table](), list[str]()
    try:
        if sum(member.file_size for member in zipfile.ZipFile(io.BytesIO(content)).infolist()) > MAX_UNPACKED_BYTES:
            raise FileError('found a workbook of over 1 GB unpacked, expected a smaller one; save it as CSV')
        with warnings.catch_warnings():
            warnings.simplefilter('ignore')  # about styles
            sheets = openpyxl.load_workbook(io.BytesIO(content), read_only=True, data_only=True).worksheets
            written = openpyxl.load_workbook(io.BytesIO(content), read_only=True)
        for sheet in sheets:
            sheet.reset_dimensions()  # some programs record wrong ones
            rows = [list(map(_cell, row)) for row in itertools.islice(sheet.values, 2 * MAX_ROWS + 100_000)]
            _mark_formulas(rows, written[sheet.title])
            if sheet.sheet_state == 'visible' and (table := _find_header(sheet.title, rows, score)):
                found.append(table)
            elif any(map(any, rows)):
                ignored.append(sheet.title)
    except FileError:
        raise
    except Exception as error:  # openpyxl has no exception of its own
        raise FileError(
            f'found a damaged workbook or another ZIP file ({type(error).__name__}), expected xlsx'
        ) from None
    return found, ignored
