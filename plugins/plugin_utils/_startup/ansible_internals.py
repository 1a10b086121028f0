# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every use of a private API of ansible-core. tests/unit/test_ansible_internals.py keeps them out of other files.

To support a newer version, compare this file with its source, raise NEWEST and the pins in
.config/requirements-newest.in, and run the tests with NEWEST_ANSIBLE=1. Until then it runs without the optimisations.
"""

from __future__ import annotations

import functools
import importlib
import re
import shlex
import sys
from typing import Any

from ansible import constants, release
from ansible.errors import AnsibleError
from ansible.plugins.callback.default import CallbackModule
from ansible.utils.display import Display
from jinja2.environment import TemplateExpression

from ansible_collections.mail.ha.plugins.plugin_utils._startup.compiled_templates import CompiledTemplates

OLDEST = '2.19'
NEWEST = '2.22'
TESTED = OLDEST  # its name in earlier releases


def _series(version: str) -> list[int]:
    return [int(number) for number in re.findall(r'\d+', version)[:2]]


def _install_command(series: str) -> str:
    return shlex.join([sys.executable, '-m', 'pip', 'install', f'ansible-core=={series}.*'])


def version_error() -> str:
    """Why this version of ansible-core is refused, or ''."""
    if _series(release.__version__) >= _series(OLDEST):
        return ''
    return f'Found ansible-core {release.__version__}, expected {OLDEST} or newer; run: {_install_command(OLDEST)}'


def version_warning() -> str:
    """The warning for a version that is newer than the tested ones, or ''."""
    if _series(release.__version__) <= _series(NEWEST):
        return ''
    return (
        f'Found ansible-core {release.__version__}; mail.ha is tested up to {NEWEST}, and runs without its '
        f'optimisations here. If a playbook fails, install a tested version: {_install_command(NEWEST)}'
    )


def may_optimise() -> bool:
    """Whether this version is known to work with the functions below that change Ansible's own state or code."""
    return not version_error() and not version_warning()


def _require_supported_version() -> None:
    """For roles and plugins in a site's own playbook, which may run without the preflight checks."""
    if error := version_error():
        raise AnsibleError(error)


class MissingApiError(AnsibleError):
    """This version of ansible-core has moved or removed a private API."""


def _private(module: str, attribute: str) -> Any:
    """Import at the time of use: an ImportError on loading would make Ansible skip our plugins, and so all checks."""
    try:
        return functools.reduce(getattr, attribute.split('.'), importlib.import_module(module))
    except (ImportError, AttributeError):
        raise MissingApiError(
            f'Found no {module}.{attribute} in ansible-core {release.__version__}; '
            f'install a tested version: {_install_command(NEWEST)}'
        ) from None


class Inventory:
    """The parsed inventory of the run that a play or a task belongs to."""

    def __init__(self, play_or_task: Any) -> None:
        _require_supported_version()
        variables = play_or_task.get_variable_manager()
        self.loader = play_or_task.get_loader()
        self.manager = variables._inventory
        self.sources: list[str] = self.manager._sources
        self.extra_vars: dict[str, Any] = variables.extra_vars
        self.hostvars = _private('ansible.vars.hostvars', 'HostVars')(self.manager, variables, self.loader)

    @classmethod
    def of_manager(cls, manager: Any, loader: Any) -> Inventory:
        """For the adapters in _compat. It has no variables."""
        _require_supported_version()
        inventory = cls.__new__(cls)
        inventory.manager, inventory.loader, inventory.sources = manager, loader, manager._sources
        return inventory

    @classmethod
    def of_hostvars(cls, hostvars: Any) -> Inventory:
        """For the adapters in _compat."""
        inventory = cls.of_manager(hostvars._inventory, hostvars._loader)
        inventory.hostvars, inventory.extra_vars = hostvars, hostvars._variable_manager.extra_vars
        return inventory

    def _variables_from_files(self, group_or_host: Any) -> dict[str, Any]:
        read = _private('ansible.vars.plugins', 'get_vars_from_inventory_sources')
        return read(self.loader, self.sources, [group_or_host], 'task')

    def variables_of_all(self) -> dict[str, Any]:
        """What the inventory sets for the group all, even where the playbooks' variables take precedence."""
        group = self.manager.groups['all']
        return {**group.get_vars(), **self._variables_from_files(group)}

    def variable_layers(self) -> list[dict[str, Any]]:
        """What the inventory sets for each group and host, with templates unevaluated."""
        return [
            {**entity.vars, **self._variables_from_files(entity)}
            for entity in (*self.manager.groups.values(), *self.manager.hosts.values())
        ]

    def limit_patterns(self) -> dict[str, bool] | None:
        """Whether each pattern of --limit, without its ! or &, matches a host; None without a limit."""
        if self.manager._subset is None:
            return None
        patterns = [pattern.lstrip('!&') for pattern in self.manager._subset]
        return {pattern: bool(self.manager.get_hosts([pattern], ignore_limits=True)) for pattern in patterns if pattern}


def is_ignored(name: str) -> bool:
    """Whether Ansible skips an entry of this name in an inventory directory."""
    return (
        name.startswith('.')
        or name in ('host_vars', 'group_vars', 'vars_plugins')
        or name.endswith(tuple(constants.INVENTORY_IGNORE_EXTS))
        or any(re.search(pattern, name) for pattern in constants.INVENTORY_IGNORE_PATTERNS)
    )


def source_position(value: object) -> tuple[str | None, int | None]:
    """The file and the line from which Ansible read a value, if that is known."""
    try:
        tag = _private('ansible._internal._datatag._tags', 'Origin.get_tag')(value)
    except MissingApiError:
        tag = None
    return (tag.path, tag.line_num) if tag else (None, None)


def playbook_path(playbook: Any) -> str:
    """The file of the playbook that a callback is given."""
    return str(playbook._file_name)


def vault_passwords() -> list[tuple[str, Any]]:
    """The run's vault ids, each with its VaultSecret."""
    _require_supported_version()
    try:
        context = _private('ansible.parsing.vault', 'VaultSecretsContext.current')(optional=True)
    except MissingApiError as error:
        Display().warning(f'Encrypted secrets cannot be used. {error}')
        return []
    return context.secrets if context else []


def login_passwords() -> tuple[str | None, str | None]:
    """The become password and the connection password that the run was given. For action plugins only."""
    _require_supported_version()
    try:
        # The task's own play context has its host's variables mixed in; the worker's does not.
        context = _private('ansible.executor.process.worker', 'current_worker._play_context')
    except MissingApiError as error:
        Display().warning(f'Child playbooks get no login or sudo password from the command line. {error}')
        return None, None
    return context.become_pass, context.password


def find_socket(connection: Any) -> str | None:
    """Attach a persistent connection to the socket that an earlier task left, if any, and return its path."""
    if not may_optimise():
        return None
    connection._update_connection_state()
    return connection.socket_path


def forget_socket(connection: Any) -> None:
    """Undo find_socket."""
    connection._socket_path, connection._connected = None, False


def compile_templates_once(templates: CompiledTemplates) -> None:
    """Make Ansible take the code of its templates and conditions from `templates`. Values are never cached."""
    from ansible._internal._templating import _jinja_bits  # noqa: PLC0415  # only where may_optimise()

    def template_key(kind: str, environment: Any, source: str) -> str:
        """Everything that the compiled code depends on and that can differ within one run."""
        context = _jinja_bits._TemplateCompileContext.current(optional=True)
        syntax = [getattr(environment, name) for name in _jinja_bits._TEMPLATE_OVERRIDE_FIELD_NAMES]
        return f'{kind} {bool(context and context.escape_backslashes)} {syntax!r} {source}'

    environment_class = _jinja_bits.AnsibleEnvironment
    compile_anew, compile_expression_anew = environment_class.compile, environment_class.compile_expression
    # Jinja parses an expression and passes the tree to compile(), which then needs the key of the expression's text.
    expression_keys: list[str] = []

    def compile_template(environment: Any, source: Any, *arguments: Any, **options: Any) -> Any:
        if arguments or options or not (isinstance(source, str) or expression_keys):
            return compile_anew(environment, source, *arguments, **options)
        key = template_key('template', environment, source) if isinstance(source, str) else expression_keys[-1]
        if not (code := templates.get(key)):
            code = compile_anew(environment, source)
            templates.add(key, code)
        return code

    def compile_expression(environment: Any, source: str, undefined_to_none: bool = True) -> Any:
        key = template_key('expression', environment, source)
        if code := templates.get(key):
            template = environment.template_class.from_code(environment, code, environment.make_globals(None))
            return TemplateExpression(template, undefined_to_none)
        expression_keys.append(key)
        try:
            return compile_expression_anew(environment, source, undefined_to_none)
        finally:
            expression_keys.pop()

    environment_class.compile, environment_class.compile_expression = compile_template, compile_expression


def keep_plugins(loader: Any, plugins: dict[str, Any]) -> None:
    """Make a loader of filters or tests answer with these. It would search all files of a collection at each use."""
    search = loader.get
    loader.get = lambda name, *arguments, **options: plugins.get(name) or search(name, *arguments, **options)


class DefaultCallback(CallbackModule):
    """Ansible's default output, with control over task banners and warnings."""

    task_banners = True

    def _print_task_banner(self, task: Any) -> None:
        if self.task_banners:
            super()._print_task_banner(task)

    def print_banner_once(self, task: Any) -> None:
        """Print the banner of a task unless it was the last one printed."""
        if self._last_task_banner != task._uuid:
            self._print_task_banner(task)

    def print_warnings(self, result: Any) -> None:
        """Print the warnings in a task's result."""
        self._handle_warnings(result.result)


def raw_variable(hostvars: Any, host: str, name: str) -> Any:
    """A variable of a host as it was written, with its template."""
    return hostvars.raw_get(host).get(name)
