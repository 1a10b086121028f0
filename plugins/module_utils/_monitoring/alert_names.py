# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Names that Alertmanager's configuration, acknowledgements and the test of receivers share."""

from __future__ import annotations

TEST_ALERT = "TestPage"
TEST = "test"
# The severity of the alert PageEnded. It reaches Alertmanager with the name and the other labels of its page.
RESOLVED = "resolved"
PAGE_OR_RESOLVED = f"page|{RESOLVED}"


def receiver_name(name: str, level: str) -> str:
    """Alertmanager's name for a receiver of the inventory at one level, or at TEST."""
    return f"{name}/{level}"
