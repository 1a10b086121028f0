# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Take a site's secrets through the phases of a rotation."""

from __future__ import annotations

import pathlib
import time
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.mail.ha.plugins.plugin_utils._operations.secret_rotation import Rotation, Site
from ansible_collections.mail.ha.plugins.plugin_utils._operations.secrets_table import BY_NAME, SECRETS, Secret
from ansible_collections.mail.ha.plugins.plugin_utils._startup import ansible_internals
from ansible_collections.mail.ha.plugins.plugin_utils.plain import plain

_SHORT_WAIT_SECONDS = 60
_SPEC = {
    'state': {'choices': ['resumed', 'planned', 'cleared', 'held', 'advanced', 'finished'], 'required': True},
    'secrets': {'type': 'list', 'elements': 'str', 'default': [], 'no_log': False},
    'again': {'type': 'bool', 'default': False},
    'reason': {'type': 'str'},
    'first': {'type': 'bool', 'default': False},
    'seconds': {'type': 'int'},
}


class ActionModule(ActionBase):
    """See the documentation of the module."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Runs on the control node, whichever host the task is for."""
        result = super().run(tmp, task_vars)
        self._variables = task_vars or {}
        options = plain(self.validate_argument_spec(_SPEC)[1])
        state, now, site = options['state'], time.time(), self._site()
        rotation = Rotation(site)
        result.update(has_work=rotation.is_interrupted, own=[])
        if not self._task.check_mode:
            rotation.save()
        before = rotation.phases
        if state in ('resumed', 'planned'):
            names, result['own'] = self._choose(options['secrets'], site, rotation)
            rotation.add(names if state == 'planned' else [], now, options['again'])
        elif state == 'cleared':
            rotation.clear_holds()
        for name in options['secrets'] if state == 'held' else ():
            if options['seconds'] is None:
                rotation.hold(name, options['reason'], options['first'])
            elif options['seconds'] <= _SHORT_WAIT_SECONDS:
                time.sleep(options['seconds'])
            else:
                rotation.delay(name, options['reason'], options['seconds'], now)
        if not self._task.check_mode:
            if state == 'advanced':
                result['has_work'] = rotation.advance(now)
            rotation.save()
            if state == 'finished':
                rotation.finish()
        return {**result, 'changed': rotation.phases != before, 'phases': rotation.phases, 'report': rotation.report()}

    def _host(self, group: str) -> str:
        return str(min(self._variables['groups'][group]))

    def _site(self) -> Site:
        variables = self._variables['hostvars'][self._host('mailservers')]
        return Site(
            directory=pathlib.Path(variables['mail_secrets_dir']).expanduser(),
            authority=pathlib.Path(variables['certificates_authority_dir']).expanduser(),
            dkim_selectors=list(variables['rspamd_dkim_selectors']),
            srs_generation=int(variables['__postsrsd_generations'][0]),
            service_key_number=int(variables['__acme_key_number']),
            service_key_type=variables['certificates_service_key_type'],
            encrypted=boolean(variables.get('mail_secrets_encrypted', False)),
        )

    def _refusal(self, secret: Secret, site: Site) -> str:
        """Why a secret that the site has cannot be rotated here."""
        if secret.variable:
            raw = ansible_internals.raw_variable(self._variables['hostvars'], self._host(secret.group), secret.variable)
            if 'mail.ha.secret' not in str(raw) or f"mail_secrets_dir ~ '/{secret.path}" not in str(raw):
                return f'the inventory sets {secret.variable}. Replace it by hand, as docs/secrets.md says.'
        if secret.name == 'dkim' and len(site.dkim_selectors) < 2 and site.files(secret)[0].exists():
            return 'found one selector in mail_dkim_selectors, expected two. Add one, and run mail.ha.site.'
        return ''

    def _choose(self, given: list[str], site: Site, rotation: Rotation) -> tuple[list[str], list[str]]:
        names = [name.strip().lower() for name in given if name.strip()]
        present = [secret.name for secret in SECRETS if all(path.exists() for path in site.files(secret))]
        refusals = {secret.name: refusal for secret in SECRETS if (refusal := self._refusal(secret, site))}
        if names == ['all']:
            own = [f'{name}: {refusal}' for name, refusal in refusals.items()]
            return [name for name in present if name not in refusals], own
        for name in names:
            if name in refusals:
                raise AnsibleActionFail(f'{name}: {refusals[name]} Nothing was changed.')
        if (unknown := [name for name in names if name not in present]) or not (names or rotation.secrets):
            found = ', '.join(f'{name}, which this site lacks' if name in BY_NAME else repr(name) for name in unknown)
            raise AnsibleActionFail(
                f'secrets: found {found or "none"}, expected all, or some of {", ".join(present)}. '
                'Name them with -e secrets=NAME,NAME. Nothing was changed.'
            )
        return names, []
