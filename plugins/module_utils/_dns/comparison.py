# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the comparisons of all kinds of records take and return."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ansible_collections.mail.ha.plugins.module_utils._dns.records import Record, Site, quoted
from ansible_collections.mail.ha.plugins.module_utils._dns.resolver import Answer, Resolver


@dataclass(frozen=True)
class Difference:
    """What DNS has, and what to do. A note does not fail the check."""

    found: str
    fix: str
    is_note: bool = False


@dataclass(frozen=True)
class Comparison:
    """The expected records of one name and kind."""

    site: Site
    resolver: Resolver
    expected: list[Record]

    @property
    def record(self) -> Record:
        """The first expected record; most kinds have only one."""
        return self.expected[0]

    @property
    def answer(self) -> Answer:
        """What DNS has under that name and type."""
        return self.resolver.lookup(self.record.name, self.record.type)

    def missing(self) -> Difference:
        """DNS has no such record."""
        if self.answer.alias_of:
            return Difference(f'a CNAME to {self.answer.alias_of}, which has no such record', self.replacement)
        return Difference('no record', 'add the expected records' if self.expected[1:] else 'add the expected record')

    @property
    def replacement(self) -> str:
        """The fix for a wrong record."""
        if self.answer.alias_of:
            return f'replace the CNAME with what is expected, or correct {self.answer.alias_of}'
        return 'replace it with what is expected'


def listed(texts: Iterable[str]) -> str:
    """Texts from DNS, safe for a terminal."""
    return ' and '.join(map(quoted, texts))
