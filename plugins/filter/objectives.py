"""Filter over plugin_utils/_objectives/objectives.py for the wiring and show-objectives.yml."""

from __future__ import annotations

from ansible.errors import AnsibleFilterError
from ansible_collections.mail.ha.plugins.plugin_utils._objectives import objectives


def derive(wanted, shared=True):
    """objectives.derive, with its errors as Ansible's."""
    try:
        return objectives.derive(wanted, shared)
    except objectives.ObjectivesError as error:
        raise AnsibleFilterError(str(error)) from error


class FilterModule:
    """Expose the timers to templates."""

    def filters(self):
        """Return the filters by name."""
        return {"objectives": derive, "objectives_table": objectives.table, "objectives_text": objectives.text}
