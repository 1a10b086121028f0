# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The attributes of modules. A module adds ``details``, and ``support`` where its own differs."""

from __future__ import annotations


class ModuleDocFragment:
    """A module takes one of the first three, and the others as they apply."""

    CHECK_MODE = r"""
attributes:
  check_mode:
    description: Can run in check mode, and then predicts its result without changing the target.
    support: full
"""

    DOCUMENTATION = r"""
attributes:
  check_mode:
    description: Can run in check mode, and then predicts its result without changing the target.
    support: full
  diff_mode:
    description: In diff mode, shows what has changed, or in check mode what would change.
    support: none
"""

    READ_ONLY = r"""
attributes:
  check_mode:
    description: Can run in check mode, and then predicts its result without changing the target.
    details: Only reads, so check mode makes no difference.
    support: full
  diff_mode:
    description: In diff mode, shows what has changed, or in check mode what would change.
    details: Changes nothing.
    support: none
"""

    ACTION = r"""
attributes:
  action:
    description: Runs as an action plugin on the control node.
    support: full
"""

    POSIX = r"""
attributes:
  platform:
    description: The systems that the module works on.
    support: full
    platforms: posix
"""
