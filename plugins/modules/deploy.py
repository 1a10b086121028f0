#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Apply a role's packages, files and units in one call."""

from __future__ import annotations

DOCUMENTATION = r"""
module: deploy
short_description: Apply packages, files and systemd units in one call
version_added: 1.4.0
description:
  - Applies O(packages), O(groups), O(users), stopped O(units), O(programs), O(files) and the other O(units), in this
    order, and each list in its own order. A node that has the packages and users starts one module.
  - Each file is written beside its target, validated, flushed to disk and renamed. An error ends the task. Earlier
    files then stay, and no unit is started, restarted or reloaded.
  - systemd is reloaded when a unit file has changed.
  - The node records the entries, so that C(mail.ha.site) can skip a role that has neither changed nor drifted.
  - During a staged rollout of C(mail.ha.site), the node first saves each file that is about to change.
author: ["ha-mail authors (@ha-mail)"]
extends_documentation_fragment:
  - mail.ha.attributes
attributes:
  check_mode:
    details:
      - Reports all changes, also where packages, owners or units are missing. It does not run validators.
      - It does not update apt's lists, so it fails for a package that only newer lists have.
  diff_mode:
    details: Shows contents, attributes and unit commands. It shows no content of secret or removed files.
    support: full
options:
  state:
    description:
      - V(absent) stops and disables the units, and deletes the programs, files and links. It renders no template.
      - Packages, groups, users, entries with C(keep), and directories without O(files[].purge) stay.
    type: str
    choices: [present, absent]
    default: present
  removes:
    description:
      - With O(state=absent), do nothing unless this path exists, which protects a daemon that was set up by other
        means. If the path is among O(files), it is deleted last.
    type: str
  packages:
    description: Debian packages, as C(NAME) or C(NAME=VERSION). Installing them starts no daemon.
    type: list
    elements: str
    default: []
  groups:
    description: System groups.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the group., type: str, required: true}
      gid: {description: Its number; any by default., type: int}
      when: {description: Whether the entry counts., type: bool, default: true}
  users:
    description: System users. No home directory is created, and what is not given stays as it is.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the user., type: str, required: true}
      uid: {description: Its number., type: int}
      group: {description: Name of its primary group., type: str}
      groups: {description: Groups that it is added to., type: list, elements: str, default: []}
      home: {description: Its home directory., type: str}
      shell: {description: Its shell., type: str}
      when: {description: Whether the entry counts., type: bool, default: true}
  programs:
    description:
      - Programs of the collection's C(node/bin), with the packages of C(node_library_packages).
      - Each gets a launcher in C(/usr/local/lib/ha-mail), which changes whenever the program's code does.
    type: list
    elements: str
    default: []
  files:
    description:
      - Files, directories and links. Missing parent directories are created with mode 0755.
      - An entry without a source sets the owner and mode of an existing file.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - An absolute path, or a list of them.
          - After a final C(/), the base name of each O(files[].src) or O(files[].template) is added, without C(.j2).
        type: raw
        required: true
      state:
        description: V(present) is a file or a link. V(absent) ignores the source.
        type: str
        choices: [present, directory, absent]
        default: present
      template: {description: 'A Jinja template in C(templates/), or a list of them.', type: raw}
      src: {description: 'A file in C(files/), or a list of them. It may be encrypted with ansible-vault.', type: raw}
      content: {description: The text of the file., type: raw}
      link: {description: The target of a symbolic link. It need not exist., type: str}
      each:
        description:
          - Repeats the entry. Its template gets the variable C(item).
          - C({item}) and C({item.KEY}) are replaced in O(files[].path), O(files[].template) and O(files[].src).
        type: list
        elements: raw
      owner: {description: Name or number; by default the user that runs the module., type: str}
      group: {description: Name or number; by default the group that runs the module., type: str}
      mode: {description: Octal digits in quotes; by default 0644 for a file and 0755 for a directory., type: raw}
      force: {description: V(false) keeps the content of an existing file., type: bool, default: true}
      validate: {description: 'A command that must accept the new file, given as C(%s). No shell is used.', type: str}
      secret:
        description: Whether to keep the content out of diffs and errors; by default, unless all users may read it.
        type: bool
      only:
        description:
          - For a directory, deletes the files in it that match none of these shell patterns and have no entry in this
            task. Subdirectories stay.
        type: list
        elements: str
      purge: {description: Allows deleting a directory with all that it contains., type: bool, default: false}
      prune: {description: Whether deleting the path also deletes its empty parent., type: bool, default: false}
      keep: {description: Whether the path stays with O(state=absent)., type: bool, default: false}
      notify:
        description: Handlers for a change of this entry. Unlike those of a unit, an interrupted run loses them.
        type: list
        elements: str
        default: []
      when: {description: Whether the entry counts., type: bool, default: true}
  units:
    description:
      - systemd units. A running unit is restarted or reloaded if it has not read its files since they changed, whether
        this task, an interrupted run or an administrator has changed them.
      - A restart replaces a reload, and a unit that this task starts needs neither.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: One or more names with their suffix., type: list, elements: str, required: true}
      state:
        description: V(started) also unmasks. V(unmanaged) is for a unit that a socket, a timer or another task starts.
        type: str
        choices: [started, stopped, unmanaged]
        default: started
      enabled: {description: 'By default true if started, false if stopped, and else left as it is.', type: bool}
      wait: {description: 'Whether to wait for a start, restart or reload to finish.', type: bool, default: true}
      restart_on:
        description: Paths or shell patterns of the files that the unit reads only at its start, such as its unit file.
        type: list
        elements: str
        default: []
      reload_on:
        description: Paths or shell patterns of the files that a reload reads. A unit that is still starting is restarted.
        type: list
        elements: str
        default: []
      restart_handler:
        description: Handlers that restart the unit, for example node by node. Without any, this task restarts it.
        type: list
        elements: str
        default: []
      reload_handler:
        description: Handlers that reload the unit. Without any, this task reloads it.
        type: list
        elements: str
        default: []
      keep: {description: Whether O(state=absent) treats the unit as V(unmanaged)., type: bool, default: false}
      when: {description: Whether the entry counts., type: bool, default: true}
  watch:
    description:
      - Paths or shell patterns that other tasks of the role write or depend on. This task only records them.
      - C(mail.ha.site) notes their state at its end, and applies the role again when one changes, appears or vanishes.
    type: list
    elements: str
    default: []
  probes:
    description:
      - Shell commands that change nothing and contain no secret. This task only records them.
      - C(mail.ha.site) applies the role again when one fails or takes more than 20 seconds.
    type: list
    elements: str
    default: []
  record:
    description:
      - The role whose record in C(/var/lib/ha-mail-deploy) gets the entries, or the absolute path of a record.
      - By default the role of the task. Outside a role there is none, and only modification times outlast a run.
    type: str
  request:
    description: Set by the action plugin.
    type: str
"""

EXAMPLES = r"""
- name: Deploy HAProxy
  mail.ha.deploy:
    packages: [haproxy]
    files:
      - {path: /usr/local/lib/ha-mail/, src: haproxy-reload, mode: '0755'}
      - {path: /etc/haproxy/, template: haproxy.cfg.j2, validate: haproxy -c -f %s}
      - {path: '/etc/haproxy/maps/{item.name}', template: map.j2, each: "{{ maps }}"}
      - {path: /etc/haproxy/old.cfg, state: absent}
    units:
      - name: haproxy.service
        reload_on: [/etc/haproxy/haproxy.cfg, /etc/haproxy/maps/*]
        reload_handler: Reload haproxy
"""

RETURN = r"""
packages:
  description: The packages that were installed.
  returned: success
  type: list
  elements: str
  sample: [haproxy]
paths:
  description: The paths that were changed.
  returned: success
  type: list
  elements: str
  sample: [/etc/haproxy/haproxy.cfg]
units:
  description: For each changed unit, the commands of systemctl that were run or left to handlers.
  returned: success
  type: dict
  sample: {haproxy.service: [enable, start]}
handlers:
  description: The handlers that entries have notified.
  returned: success
  type: list
  elements: str
  sample: [Reload haproxy]
"""

import json

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.mail.ha.plugins.module_utils._deploy import arguments, commands, deployment
from ansible_collections.mail.ha.plugins.module_utils._node_programs import releases


def main() -> None:
    """Run the module."""
    module = AnsibleModule(argument_spec=arguments.SPEC, supports_check_mode=True)
    call = deployment.Deployment(json.loads(module.params['request']), module.check_mode)
    try:
        call.run()
    except (commands.DeployError, releases.InstallError) as error:
        module.fail_json(msg=str(error), **call.result)
    except OSError as error:
        module.fail_json(msg=f'{error}. Correct that on the node, and run the playbook again.', **call.result)
    module.exit_json(**call.result)


if __name__ == '__main__':
    main()
