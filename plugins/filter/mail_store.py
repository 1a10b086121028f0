# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter over plugin_utils/_store/mail_store_copies.py for role mail_store."""

from __future__ import annotations

import json
import time
import typing as t

from ansible_collections.mail.ha.plugins.plugin_utils._store import mail_store_copies
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain


def compared(looks: t.Any, before: t.Any, read: str = 'ends') -> dict[str, t.Any]:
    """See the file mail_store_compared.yml beside this one."""
    return mail_store_copies.compared(
        {copy: json.loads(look) for copy, look in plain(looks).items()}, plain(before), str(read), time.time()
    )


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'mail_store_compared': compared}
