# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""An empty brick gets its copy again, and nothing else does. Directories are real; their attributes begin with ``user``, which everybody may set."""

from __future__ import annotations

import os

import pytest

from ansible_collections.mail.ha.plugins.module_utils._store import gluster, gluster_brick
from ansible_collections.mail.ha.plugins.modules.gluster_volume import Volume

MEMBERS = ['192.0.2.21', '192.0.2.22', '192.0.2.23']
ID = '44d419ec-54cc-4ce9-8ddb-7f955e70bde1'
MARK = ID.replace('-', '')
OK = '<cliOutput><opRet>0</opRet>%s</cliOutput>'
# As glusterd 11.1 writes it (glusterd_store_brickinfo_write).
STORED = """uuid=cf6e3154-400b-404c-bf4a-b9fe4d974d18
hostname={0}
path={1}
real_path={1}
listen-port=0
rdma.listen-port=0
decommissioned=0
brick-id=mail-client-{2}
"""


class Node:
    """The third node of a volume: its directory, its glusterd, and what the other copies heard. Time passes with each sleep."""

    def __init__(self, folder, monkeypatch):
        self.path, self.now, self.heard, self.asked = str(folder / 'brick'), 0, [], []
        self.running = dict.fromkeys(MEMBERS[:2], True)
        self.mounts = []
        (folder / 'brick').mkdir()
        (folder / 'vols/mail').mkdir(parents=True)
        for number, member in enumerate(MEMBERS):
            (folder / 'vols/mail' / member).write_text(STORED.format(member, self.path, number))
        self.fstab = folder / 'fstab'
        self.fstab.write_text('# a comment /nowhere\nUUID=1 / ext4 defaults 0 1\nUUID=2 none swap sw 0 0\n')
        monkeypatch.setattr(gluster_brick, 'BRICKS', str(folder / 'vols/%s'))
        monkeypatch.setattr(gluster_brick, 'FSTAB', str(self.fstab))
        monkeypatch.setattr(os.path, 'ismount', lambda place: place in self.mounts)
        for name in ('VOLUME_ID', 'DIRTY', 'EMPTY', 'TRIED'):
            monkeypatch.setattr(gluster_brick, name, getattr(gluster_brick, name).replace('trusted.', 'user.'))

    def sleep(self, seconds):
        self.now += seconds

    def run(self, command):
        words = [word for word in command if not word.startswith('--')]
        self.asked.append(' '.join(words[:4]))
        if words[0] == 'glusterfs':
            self.mounts.append(words[1])
            return 0, '', ''
        elif words[0] == 'umount':
            self.heard.append((os.getxattr(words[1], gluster_brick.EMPTY), gluster_brick.mark(self.path)))
        elif words[1:3] == ['volume', 'status']:
            return (
                0,
                OK
                % ''.join(
                    f'<node><hostname>{member}</hostname><path>{self.path}</path><status>{int(there)}</status></node>'
                    for member, there in self.running.items()
                ),
                '',
            )
        elif words[1:] == ['volume', 'start', 'mail', 'force']:
            self.running[MEMBERS[2]] = gluster_brick.mark(self.path) == MARK and os.path.isdir(
                os.path.join(self.path, '.glusterfs')
            )
        return 0, OK % '', ''

    def check(self, renew=True, size=0, check_mode=False):
        """What the module does about the brick; the steps."""
        volume = Volume(
            {
                'name': 'mail',
                'address': MEMBERS[2],
                'members': MEMBERS,
                'brick_members': MEMBERS,
                'brick_path': self.path,
                'options': {},
                'timeout': 10,
                'renew_brick': renew,
                'brick_size': size,
            },
            check_mode,
            self.run,
            clock=lambda: self.now,
            sleep=self.sleep,
        )
        volume.check_brick({'id': ID})
        return volume.done


@pytest.fixture(name='node')
def fixture_node(tmp_path, monkeypatch):
    return Node(tmp_path, monkeypatch)


def test_the_others_hear_of_an_empty_copy_before_it_starts(node):
    assert node.check() == [f'renew {node.path}', f'start {MEMBERS[2]}:{node.path}']
    assert node.heard == [(b'mail-client-2\0', '')], 'by its own name, and while it could not run yet'
    assert gluster_brick.mark(node.path) == MARK and os.getxattr(node.path, gluster_brick.DIRTY) == bytes(11) + b'\1'
    assert node.running[MEMBERS[2]] and not [place for place in node.mounts if os.path.exists(place)]
    assert node.check() == [], 'nothing is left to do'


def test_a_run_that_was_killed_is_finished_by_the_next(node, monkeypatch):
    def killed(*dummy):
        raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr(Volume, 'start_brick', killed)
        node.check()
    assert node.check() == [f'start {MEMBERS[2]}:{node.path}'] and node.running[MEMBERS[2]]


def test_check_mode_says_so_and_changes_nothing(node):
    assert node.check(check_mode=True) == [f'renew {node.path}']
    assert os.listxattr(node.path) == [] and not node.mounts


def test_nobody_asked_for_it(node):
    with pytest.raises(
        gluster.GlusterError, match=r'does not carry the mark of volume "mail".*mail_store_renew_copy=true'
    ):
        node.check(renew=False)
    assert os.listxattr(node.path) == [] and node.asked == []


def test_what_is_refused(node, tmp_path):
    def refused(reason, **options):
        with pytest.raises(gluster.GlusterError, match=reason):
            node.check(**options)
        assert gluster_brick.mark(node.path) in ('', 'ff') and not node.mounts

    refused(
        'has disk space for [0-9]+ MB, and the other copies take 9000000000000 MB. This copy of the mail is not rebuilt',
        size=9 * 10**18,
    )
    node.running[MEMBERS[0]] = False
    refused(
        'only while all of them run. Expected 192.0.2.21:.* and 192.0.2.22:.*, which did not all come online within 10 s'
    )
    node.running[MEMBERS[0]] = True
    for name in ('lost+found', 'alpha.test', 'b', 'c', 'd'):
        (tmp_path / 'brick' / name).mkdir()
    refused('is not empty: it holds alpha.test, b, c, and more. Move that away if it is no mail. This copy')
    node.fstab.write_text(f'UUID=3 {node.path} xfs defaults 0 2\n')
    refused(f'a file system belongs at {node.path}, and none is mounted there')
    os.setxattr(node.path, gluster_brick.VOLUME_ID, b'\xff')
    refused('belongs to another volume')


def test_a_volume_that_cannot_be_mounted_is_no_success(node, monkeypatch):
    monkeypatch.setattr(os.path, 'ismount', lambda place: False)
    with pytest.raises(
        gluster.GlusterError,
        match=r'did not learn that this one is empty within 10 s .gluster says: the volume could not be mounted: see',
    ):
        node.check()
    assert gluster_brick.mark(node.path) == '' and node.heard == []


@pytest.mark.parametrize(
    'path, place',
    [
        ('/var/lib/ha-mail/brick', '/var/lib/ha-mail'),
        ('/var/lib/ha-mail', '/var/lib/ha-mail'),
        ('/var/lib/ha-mail2', '/var'),
        ('/srv', ''),
    ],
)
def test_the_file_system_that_fstab_expects(path, place):
    fstab = (
        'UUID=1 / ext4 defaults 0 1\n/dev/sdb1 /var ext4 defaults 0 2\n\n /dev/sdb2\t/var/lib/ha-mail/\txfs noauto 0 0\n'
        '#/dev/sdc /srv xfs\nUUID=2 none swap sw 0 0\n'
    )
    assert gluster_brick.expected_mount(path, fstab) == place
