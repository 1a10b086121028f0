# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filters for check-certificates.yml and for role certificates."""

from __future__ import annotations

import contextlib
import datetime
import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.mail.ha.plugins.plugin_utils._reports import certificate_report
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

# ansible-core requires the library, but ansible-test imports every plugin without it.
with contextlib.suppress(ImportError):
    from cryptography import x509


def report(registered: t.Any, hostvars: t.Any, ports: t.Any, authority: t.Any = None) -> dict[str, t.Any]:
    """See the file certificate_report.yml beside this one."""
    asked: dict[str, list[t.Any]] = {}
    for name, hosts in plain(registered).items():
        for host in hosts:
            asked.setdefault(host, []).append(plain(hostvars[host].get(name)))
    return certificate_report.report(
        asked, plain(ports), certificate_report.signer(plain(authority) or {}, datetime.datetime.now(datetime.UTC))
    )


def due(certificates: t.Mapping[str, str], renew_days: int | str) -> dict[str, str]:
    """See the file certificates_due.yml beside this one."""
    now, result = datetime.datetime.now(datetime.UTC), {}
    for name, pem in certificates.items():
        try:
            end = x509.load_pem_x509_certificate(pem.encode()).not_valid_after_utc
        except ValueError:
            raise AnsibleFilterError(
                f'{name} is damaged, expected a certificate in PEM form; remove it from the node, '
                'and run mail.ha.site with --tags certificates.'
            ) from None
        if (end - now).days < int(renew_days):
            result[name] = f"{name} ({'expires' if end > now else 'expired'} on {end:%Y-%m-%d})"
    return result


class FilterModule:
    """Filters of this file."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        """Name to function."""
        return {'certificate_report': report, 'certificates_due': due}
