# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Does a copy of the mail lack files that the others have, whatever GlusterFS says? From the samples of mail-store-sample. Pure functions.

Shape::

    sample {since, at, until: float, files: {number: 1 or 0}, all: bool}

What has a 1 was on that copy from ``since`` to ``until``. The copy held all of ``files`` at the time ``at``, and nothing else with a number up to the
highest of them, or nothing else whatever where ``all`` is true.
"""

from __future__ import annotations

import typing as t

MARGIN = 30  # seconds by which clocks may differ, and in which a file reaches all copies
FEW = 3  # fewer may have another cause: GlusterFS can lose the number of a file, and makes it again when somebody asks for the file


def lacking(copy: dict[str, t.Any], others: list[dict[str, t.Any]]) -> tuple[int, int]:
    """How many files of the sample a copy lacks, and of how many.

    :param copy: its sample.
    :param others: samples of the other copies. Only what two of them had all the time counts: what one has alone may be left over from a deletion.
    """
    fit = [other['files'] for other in others if other['since'] + MARGIN <= copy['at'] <= other['until'] - MARGIN]
    last = max(copy['files'], default='')
    asked = {
        number
        for files in fit
        for number, there in files.items()
        if there and (copy['all'] or number <= last) and sum(other.get(number, 0) for other in fit) > 1
    }
    return len(asked - set(copy['files'])), len(asked)


def verdict(found: dict[str, dict[str, t.Any]]) -> list[str]:
    """Sentences about copies that are not whole; nothing where there are no three samples of about the same time.

    :param found: {host: what check mail_store found there}
    """
    samples = {host: answer['sample'] for host, answer in found.items() if answer.get('sample')}
    told = []
    for host, sample in sorted(samples.items()):
        missing, asked = lacking(sample, [other for name, other in samples.items() if name != host])
        if missing >= FEW:
            told.append(
                f'{host}: its copy of the mail lacks {missing} of {asked} files that the other copies have, in a sample of all files, expected none. '
                'It is not whole, whatever GlusterFS says. While files wait to be healed, wait for that. Otherwise have it compared and filled, '
                'see "Verify a brick" in roles/mail_store/README.md.'
            )
    return told
