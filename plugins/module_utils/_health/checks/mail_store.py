# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The mail store as one mailserver sees it."""

from __future__ import annotations

import json
import os

from ansible_collections.mail.ha.plugins.module_utils._store import gluster, mail_copies, mail_store
from ansible_collections.mail.ha.plugins.module_utils._health.asking import bounded, reason, run as run_command

PLACE, ANSWER = 50, 'writable'
ARGUMENTS = {
    'engine': {'type': 'str', 'choices': ['glusterfs', 'mounted', 'local'], 'required': True},
    'path': {'type': 'path', 'default': '/srv/mail'},
    'probe': {'type': 'path', 'default': '/usr/local/lib/ha-mail/mail-store-probe'},
    'source': {'type': 'str', 'default': ''},
    'volume': {'type': 'dict', 'options': {
        'name': {'type': 'str', 'required': True},
        'address': {'type': 'str', 'required': True},
        'members': {'type': 'list', 'elements': 'str', 'required': True},
        'brick_members': {'type': 'list', 'elements': 'str', 'required': True},
        'brick_path': {'type': 'path', 'required': True},
    }},
    'copies': {'type': 'bool', 'default': False},
    'min_free_percent': {'type': 'int', 'default': 0},
    'timeout': {'type': 'float', 'default': 30},
}
RULES = {'required_if': [('engine', 'glusterfs', ['volume'])]}

REPLICATOR = '/usr/local/lib/ha-mail/replicator'
FROM_GLUSTER = ('quorum', 'bricks', 'pending', 'split_brain')
SAMPLE = '/run/mail-store-sample'
DISK_FULL = '/run/ha-mail-disk-full'


def examine(parameters, run, mountinfo):
    """The answer. ``run`` is asking.run or a stand-in, ``mountinfo`` the text of /proc/self/mountinfo."""
    def run_bounded(argv):
        return run(bounded(argv, parameters['timeout']))

    code, out, err = run_bounded([parameters['probe']])
    written = mail_store.write(code, out or err)
    answer = {
        'problems': [] if written['writable'] else ['no mail can be stored: %s' % written['reason']],
        'writable': written['writable'],
        'write_seconds': written['seconds'],
        'mount': mail_store.mount(mountinfo, parameters['path']),
    }
    if parameters.get('min_free_percent') and written['writable']:
        code, out, err = run_bounded(['stat', '--file-system', '--format=' + mail_store.STAT_FORMAT, parameters['path']])
        answer['space'] = mail_store.space(out) if code == 0 else None
        answer['problems'] += mail_store.low_space(answer['space'], parameters['path'], parameters['min_free_percent'])
    # While mailboxes move to two mailservers each, the shared store is there too.
    if parameters.get('copies'):
        status = [REPLICATOR, 'status', '--json']
        code, out, err = run_bounded(status)
        answer['copies'] = json.loads(out) if code == 0 else None
        if code == 0:
            answer['problems'] += mail_copies.problems(answer['copies'])
        else:
            answer['problems'].append((err or out).strip() or reason(status, code, '', parameters['timeout']))
    if parameters['engine'] == 'local':
        return answer
    if parameters['engine'] == 'glusterfs':
        sources = ['%s:%s' % (member, parameters['volume']['name']) for member in parameters['volume']['members']]
    else:
        sources = [parameters['source']] if parameters['source'] else []
    answer['problems'] += mail_store.foreign(answer['mount'], parameters['path'], sources)
    if parameters['engine'] == 'glusterfs':
        state = gluster.state(parameters['volume'], run_bounded)
        answer.update({name: state[name] for name in FROM_GLUSTER})
        answer['problems'] += state['problems']
    return answer


def sample(path=SAMPLE):
    """What mail-store-sample keeps of this node's copy (see mail_store_samples.py); None where there is no copy, or nothing to compare yet."""
    try:
        with open(path, encoding='ascii') as file:
            kept = json.load(file)
    except (OSError, ValueError):
        return None
    return {name: value for name, value in kept.items() if name != 'latest'} if 'files' in kept else None


def answer(parameters):
    """The answer of this node."""
    with open('/proc/self/mountinfo', encoding='utf-8', errors='surrogateescape') as table:
        mountinfo = table.read()
    found = examine(parameters, run_command, mountinfo)
    if os.path.exists(DISK_FULL):
        found['problems'].append('%s is nearly full, expected free space: deliveries are deferred and IMAP takes no new messages. '
                                 'Enlarge the file system or delete mail.' % parameters['path'])
    if parameters['engine'] == 'glusterfs':
        found['sample'] = sample()
    return found


def line(found):
    """Its line on the page."""
    slowest = max((result['write_seconds'] or 0 for result in found.values()), default=0)
    text = '%d can write, the slowest in %.3f s' % (sum(result['writable'] for result in found.values()), slowest)
    spaces = [result['space'] for result in found.values() if result.get('space')]
    if spaces:
        text += '; at least %d %% free' % min(space['free_percent'] for space in spaces)
    bricks = [result for result in found.values() if 'bricks' in result]
    if bricks:
        text += '; %d of %d bricks online, %d files to heal' % (
            min(sum(brick['online'] for brick in result['bricks']) for result in bricks), len(bricks[0]['bricks']),
            max(result['pending'] for result in bricks))
    copies = [result['copies'] for result in found.values() if result.get('copies')]
    if copies:
        text += '; ' + mail_copies.line(copies)
    return text
