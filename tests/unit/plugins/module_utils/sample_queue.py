# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""What postqueue of Postfix 3.10 listed while mail waited for hosts that do not exist."""

from __future__ import annotations

import os

NOW = 1795557726  # when the fixture was taken


def listing():
    with open(
        os.path.join(os.path.dirname(__file__), 'fixtures', 'postfix_queue', 'waiting.json'), encoding='utf-8'
    ) as handle:
        yield from handle
