# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Names that Alertmanager's configuration and the test of receivers share."""

from __future__ import annotations

TEST_ALERT = "TestPage"
TEST = "test"


def receiver_name(name: str, level: str) -> str:
    """Alertmanager's name for a receiver of the inventory at one level, or at TEST."""
    return f"{name}/{level}"
