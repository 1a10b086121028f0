"""Filter over plugin_utils/_health/drift.py for check-drift.yml."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.plugin_utils._health import drift


def drift_report(groups, hostvars, domain, register):
    """Gather what the nodes answered, and judge it; see ``drift.report``."""
    hosts = {host for names in groups.values() for host in names}
    own_addresses = ("mail_address", "mail_address6", "ansible_host", "mail_public_address", "mail_public_address6", "mail_bind_address")
    identities = {
        host: [host, f"{host}.{domain}"] + [str(hostvars[host][key]) for key in own_addresses if hostvars[host].get(key)]
        for host in hosts}
    asked = {host: {answer["item"]: answer for answer in (hostvars[host].get(register) or {}).get("results", [])} for host in hosts}
    answers = {name: {host: asked[host].get(name) or hostvars[host].get(register + name) for host in names}
               for name, names in groups.items()}
    return drift.report(groups, answers, identities)


class FilterModule:
    """Expose the report to playbooks."""

    def filters(self):
        """Return the filters by name."""
        return {"drift_report": drift_report}
