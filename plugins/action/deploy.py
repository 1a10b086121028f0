# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Render the files of a deploy task, and send them to the node in one call."""

from __future__ import annotations

import json
import pathlib
import re
import stat
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail, AnsibleError, AnsibleUndefinedVariable
from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ansible_collections.mail.ha.plugins.module_utils._deploy import arguments, programs, record
from ansible_collections.mail.ha.plugins.module_utils._deploy.commands import DeployError
from ansible_collections.mail.ha.plugins.module_utils._node_programs import launchers, project
from ansible_collections.mail.ha.plugins.plugin_utils import secret_files
from ansible_collections.mail.ha.plugins.plugin_utils._operations import deploy_request

_ROOT = pathlib.Path(__file__).resolve().parents[2]
_PREVIEWED = 'ha_mail_programs_previewed'
_APT = {
    'install_recommends': False,
    'update_cache': True,
    'lock_timeout': 300,
    # Debian would start a daemon with its default configuration.
    'policy_rc_d': 101,
}


class ActionModule(ActionBase):
    """See the documentation of the module."""

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Call the node once, and once more if it first needs packages, users or a new version of the programs."""
        super().run(tmp, task_vars)
        self._variables = task_vars or {}
        options = self.validate_argument_spec(arguments.SPEC)[1]
        try:
            request = deploy_request.build(options, self._content)
        except DeployError as error:
            raise AnsibleActionFail(str(error)) from None
        code = self._add_programs(request, options['programs'])
        request.update(record=self._record_path(options['record']), provided=False, archive=None)
        request['staged'] = self._templar.template(self._variables.get('__rollout_saves', False))

        result = self._call(request)
        installed: dict[str, Any] = {'packages': [], 'diff': []}
        if needs := result.get('needs'):
            installed = self._provide(needs)
            result = self._call({**request, 'provided': True, 'archive': needs.get('archive') and project.pack(code)})
        diff = installed['diff'] + result.pop('diff', [])
        result.update(changed=bool(diff), packages=installed['packages'])
        if self._task.diff:
            result['diff'] = diff
        if self._task.check_mode and str(programs.ROOT / 'current') in result.get('paths', []):
            result['ansible_facts'] = {_PREVIEWED: True}
        if result.get('handlers'):
            self._task.notify = list(dict.fromkeys([*(self._task.notify or []), *result['handlers']]))
        return result

    def _call(self, request: dict[str, Any]) -> dict[str, Any]:
        result = self._execute_module('mail.ha.deploy', {'request': json.dumps(request)}, task_vars=self._variables)
        result.pop('invocation', None)
        return result

    def _record_path(self, given: str | None) -> str | None:
        name = given or self._variables.get('ansible_role_name', '').rpartition('/')[2].removeprefix('mail.ha.')
        if not name or name.startswith('/'):
            return name or None
        if not re.fullmatch(r'[\w.-]+', name):
            raise AnsibleActionFail(f'record: found {name!r}, expected the name of a role or an absolute path.')
        return str(record.DIRECTORY / f'{name}.json')

    def _add_programs(self, request: dict[str, Any], names: list[str]) -> project.Files:
        if unknown := set(names) - {path.name for path in (_ROOT / 'node/bin').iterdir()}:
            raise AnsibleActionFail(f'programs: found {", ".join(sorted(unknown))}, expected files in node/bin.')
        code = project.read(_ROOT / 'node') if request['programs'] else {}
        if code:
            library = yaml_load((_ROOT / 'roles/node_library/defaults/main.yml').read_bytes())['node_library_packages']
            library = self._templar.template(self._variables.get('node_library_packages', library))
            request['packages'] = [*request['packages'], *library]
        request.update(
            programs={name: launchers.render(programs.ROOT, name, code).decode() for name in request['programs']},
            version=project.checksum(code),
            previewed=_PREVIEWED in self._variables.get('ansible_facts', {}),
        )
        return code

    def _content(self, entry: dict[str, Any]) -> bytes:
        if entry['src']:
            return secret_files.decrypted(self._find_needle('files', entry['src']))
        path = pathlib.Path(self._find_needle('templates', entry['template']))
        # The setting in ansible.cfg ends with ansible-core 2.23.
        variables = {'ansible_managed': getattr(constants, 'DEFAULT_MANAGED_STR', 'Ansible managed'), **self._variables}
        if entry['each'] is not None:
            variables['item'] = entry['item']
        directories = [f'{base}/templates' for base in self._variables.get('ansible_search_path', [])]
        templar = self._templar.copy_with_new_env(
            searchpath=[*directories, str(path.parent)], available_variables=variables
        )
        try:
            text = templar.template(
                trust_as_template(self._loader.get_text_file_contents(str(path))), escape_backslashes=False
            )
        except AnsibleError as error:
            public = entry['secret'] is False or (not entry['secret'] and int(entry['mode'], 8) & stat.S_IROTH)
            if public or isinstance(error, AnsibleUndefinedVariable):
                raise
        else:
            return b'' if text is None else str(text).encode(errors='surrogateescape')
        # Outside the handler, so that Ansible cannot print the cause.
        raise AnsibleActionFail(
            f'Cannot render {path}. Check its variables; the error may quote a secret and is not shown.'
        )

    def _provide(self, needs: dict[str, Any]) -> dict[str, Any]:
        """Install packages, groups and users. Check mode only names them: each may depend on the one before."""
        steps: list[tuple[str, dict[str, Any]]] = []
        if 'packages' in needs:
            cache_seconds = 0 if needs['package_lists'] else 86400
            steps.append(('apt', {**_APT, 'name': needs['packages'], 'cache_valid_time': cache_seconds}))
        steps += [('group', {**group, 'system': True}) for group in needs.get('groups', [])]
        steps += [
            ('user', {**user, 'system': True, 'create_home': False, 'append': bool(user['groups'])})
            for user in needs.get('users', [])
        ]
        done: dict[str, Any] = {'packages': [], 'diff': []}
        for module, given in steps:
            values = {key: value for key, value in given.items() if key != 'when' and value not in (None, [])}
            text = f'apt install {" ".join(given["name"])}' if module == 'apt' else f'set up {module} {given["name"]}'
            result: dict[str, Any] = {'changed': True}
            if not self._task.check_mode or (module == 'apt' and not needs['package_lists']):
                result = self._execute_module(f'ansible.builtin.{module}', values, task_vars=self._variables)
            if result.get('failed'):
                raise AnsibleActionFail(f'{text}: {result.get("msg")}')
            if result.get('changed'):
                done['diff'].append({'prepared': f'{text}\n{result.get("diff", {}).get("prepared", "")}'})
                done['packages'] += given['name'] if module == 'apt' else []
        return done
