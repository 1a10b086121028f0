"""Keeps former import names working, once this module is imported.

On a node that happens by itself: the installation adds a forwarding package for each former top-level name.
"""

import importlib
import importlib.util
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType

# Former name: present name. PACKAGE.* stands for those modules of a package that have no entry of their own.
MOVED = {
    "ha_mail_acme.*": "ha_mail.internet.acme",
    "ha_mail_agent.service": "ha_mail.cluster.agent",
    "ha_mail_archive.*": "ha_mail.archive",
    "ha_mail_backup.*": "ha_mail.backup",
    "ha_mail_backup.collisions": "ha_mail.transfer.collisions",
    "ha_mail_backup.doveadm": "ha_mail.transfer.doveadm",
    "ha_mail_backup.headers": "ha_mail.transfer.headers",
    "ha_mail_backup.identity": "ha_mail.transfer.identity",
    "ha_mail_backup.mailboxes": "ha_mail.transfer.mailboxes",
    "ha_mail_backup.pause": "ha_mail.transfer.pause",
    "ha_mail_backup.plan": "ha_mail.transfer.plan",
    "ha_mail_backup.progress": "ha_mail.transfer.progress",
    "ha_mail_backup.replace": "ha_mail.transfer.replace",
    "ha_mail_backup.replicator": "ha_mail.transfer.replicator",
    "ha_mail_backup.settings": "ha_mail.transfer.settings",
    "ha_mail_backup.store": "ha_mail.transfer.store",
    "ha_mail_backup.transfer": "ha_mail.transfer.transfer",
    "ha_mail_deleted_limit.service": "ha_mail.dovecot.deleted_limit",
    "ha_mail_dovecot_health.service": "ha_mail.dovecot.health",
    "ha_mail_floating_address.service": "ha_mail.cluster.floating_address",
    "ha_mail_health.*": "ha_mail.monitoring.health",
    "ha_mail_import.*": "ha_mail.importer",
    "ha_mail_journal.*": "ha_mail.postfix.journal",
    "ha_mail_junk_learning.*": "ha_mail.spam.junk_learning",
    "ha_mail_ldap.*": "ha_mail.accounts.ldap",
    "ha_mail_leader_fence.*": "ha_mail.cluster.leader_fence",
    "ha_mail_login_guard.*": "ha_mail.dovecot.login_guard",
    "ha_mail_password_page.*": "ha_mail.accounts.password_page",
    "ha_mail_prober.*": "ha_mail.monitoring.prober",
    "ha_mail_remedies.*": "ha_mail.monitoring.remedies",
    "ha_mail_repeats.service": "ha_mail.postfix.repeats",
    "ha_mail_replicator.*": "ha_mail.store.replicator",
    "ha_mail_senders.*": "ha_mail.spam.senders",
    "ha_mail_sessions.*": "ha_mail.dovecot.sessions",
    "ha_mail_site.*": "ha_mail.sites",
    "ha_mail_site_status": "ha_mail.sites.status_client",
    "ha_mail_store_disk.service": "ha_mail.store.disk",
    "ha_mail_store_reserve.service": "ha_mail.store.reserve",
    "ha_mail_tls_policy.*": "ha_mail.postfix.tls_policy",
    "ha_mail_tls_policy.socketmap": "ha_mail.socketmap",
    "ha_mail_unbound.*": "ha_mail.internet.unbound",
    "ha_mail_valkey.*": "ha_mail.spam.valkey",
    "ha_mail_verdict.*": "ha_mail.monitoring.verdict",
    "ha_mail_vrrp_fence.service": "ha_mail.cluster.vrrp_fence",
}


def present_name(name: str) -> str | None:
    """The name that a former module has now; None if the table does not cover it."""
    package, _, module = name.partition(".")
    if name in MOVED:
        return MOVED[name]
    return f"{MOVED[f'{package}.*']}.{module}" if module and f"{package}.*" in MOVED else None


def forward(name: str) -> None:
    """Replace a module that is being imported with its successor, so that both names share one state."""
    if successor := present_name(name):
        sys.modules[name] = importlib.import_module(successor)


class _Importer:
    """A finder and loader, as importlib.abc describes them."""

    def find_spec(self, name: str, _path: object = None, _target: object = None) -> ModuleSpec | None:
        """Claim a moved module, or a former package. That stays empty, because its modules may have been split up."""
        if successor := present_name(name):
            return ModuleSpec(name, self) if importlib.util.find_spec(successor) else None  # type: ignore[arg-type]
        if any(former.startswith(f"{name}.") for former in MOVED):
            return ModuleSpec(name, self, is_package=True)  # type: ignore[arg-type]
        return None

    def create_module(self, _spec: ModuleSpec) -> None:
        """Have Python create a placeholder."""

    def exec_module(self, module: ModuleType) -> None:
        """Replace the placeholder."""
        forward(module.__name__)


sys.meta_path.append(_Importer())
