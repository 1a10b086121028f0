"""Variables with which playbooks/accounts.yml changes only a test's own accounts."""

from __future__ import annotations

from collections.abc import Mapping

PASSWORD = "what-nobody-guesses"
# Instead of those of the inventory, whose catch-all leads to an account that is not named here.
OTHERS = {"mail_domains": [{"name": "alpha.test"}, {"name": "beta.test"}], "mail_aliases": []}


def account_variables(*entries: Mapping[str, object], **more: object) -> dict[str, object]:
    """Each entry is one of mail_accounts, with a default password and quota."""
    accounts = [{"password": PASSWORD, "quota": "1GB", **entry} for entry in entries]
    return {"mail_accounts": accounts, **OTHERS, **more}
