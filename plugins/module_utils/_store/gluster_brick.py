# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory of one copy of a GlusterFS volume, and how the other copies are told that it is empty.

The other copies remember what one of them missed while it was away. Of one that lost everything they know nothing: they would bring it what changed while it
was away, and call it healed. ``gluster volume heal NAME full`` goes through the copy of the last node in the volume, so it finds nothing where that is the
empty one. ``replace-brick`` marks the root of the good copies instead, "all of it is missing there", before the new copy starts; from then on GlusterFS fills
it by itself, whoever restarts meanwhile. It does so through a mount of its own, by an attribute that only such a mount may set, and so do we: the volume
stays as it is (GlusterFS 11.1: glusterd_handle_replicate_brick_ops, afr_handle_empty_brick).
"""

from __future__ import annotations

import os
import pathlib
import struct
import tempfile
import typing as t

from ansible_collections.mail.ha.plugins.module_utils._store.gluster import GlusterError

FSTAB = '/etc/fstab'
BRICKS = '/var/lib/glusterd/vols/%s/bricks'  # a file for each, lines of the form name=value
VOLUME_ID = 'trusted.glusterfs.volume-id'
# On the root of the new copy: where it and the others contradict each other, nothing is deleted on either side.
DIRTY, ENTRIES_DIRTY = 'trusted.afr.dirty', struct.pack('>3I', 0, 0, 1)
EMPTY = 'trusted.replace-brick'
# The process number by which GlusterFS knows a mount for this purpose (GF_CLIENT_PID_ADD_REPLICA_MOUNT).
PURPOSE = -12
TRIED = 'trusted.glusterfs.test'
OWN = '.glusterfs'  # glusterd makes it with a new volume, and a brick does not start without it

Run = t.Callable[[list[str]], tuple[int, str, str]]


def mark(path: str) -> str:
    """The id of the volume to which a brick belongs, without dashes; empty where it belongs to none."""
    try:
        return os.getxattr(path, VOLUME_ID).hex()
    except OSError:
        return ''


def client(volume: str, brick: str) -> str:
    """The name of a brick in the volume's clients, such as ``mail-client-2``.

    :param brick: ``address:/path``
    """
    for file in sorted(pathlib.Path(BRICKS % volume).iterdir()):
        known = dict(line.split('=', 1) for line in file.read_text(encoding='utf-8').splitlines() if '=' in line)
        if f"{known.get('hostname')}:{known.get('path')}" == brick and known.get('brick-id'):
            return known['brick-id']
    raise GlusterError(f'glusterd does not know by which name its clients call {brick}, see {BRICKS % volume}')


def expected_mount(path: str, fstab: str) -> str:
    """Where the file system of a directory should be mounted according to fstab(5); empty where it is that of the root."""
    places = [
        line.split()[1].rstrip('/')
        for line in fstab.splitlines()
        if len(line.split()) > 1 and not line.lstrip().startswith('#')
    ]
    return max((place for place in places if place and (path + '/').startswith(place + '/')), key=len, default='')


def obstacle(path: str, needed: int) -> str:
    """Why a directory cannot become a new copy, in a sentence, or nothing. Changes nothing.

    :param needed: bytes that the other copies take, 0 where that is not known.
    """
    place = expected_mount(path, pathlib.Path(FSTAB).read_text(encoding='utf-8'))
    if place and not os.path.ismount(place):
        return f'According to /etc/fstab a file system belongs at {place}, and none is mounted there. Mount it, it may hold the copy'
    if not os.path.isdir(path):
        return f'{path} is no directory'
    there = sorted(
        name
        for name in os.listdir(path)
        if name != 'lost+found' and not (name == OWN and not os.listdir(os.path.join(path, OWN)))
    )
    if there:
        return f"{path} is not empty: it holds {', '.join(there[:3] + ['and more'] * bool(there[3:]))}. Move that away if it is no mail"
    space = os.statvfs(path)
    if space.f_flag & os.ST_RDONLY:
        return f'The file system of {path} is read-only'
    room = space.f_bavail * space.f_frsize
    if room < needed:
        return f'{path} has disk space for {room // 10**6} MB, and the other copies take {needed // 10**6} MB'
    return ''


def prepare(path: str) -> None:
    """Mark the root of an empty brick. Raises GlusterError where its file system has no such attributes."""
    try:
        os.setxattr(path, TRIED, b'working')
        os.removexattr(path, TRIED)
        os.setxattr(path, DIRTY, ENTRIES_DIRTY)
        os.makedirs(os.path.join(path, OWN), 0o600, exist_ok=True)
    except OSError as error:
        raise GlusterError(
            f'The file system of {path} takes no attributes of GlusterFS ({error.strerror}). Use XFS or ext4'
        ) from error


def announce(name: str, volume: str, server: str, run: Run) -> None:
    """Have all other copies note that this one lacks everything. May be repeated.

    :param name: of the empty brick, see client().
    :param server: address of the glusterd to ask for the volume.
    :param run: AnsibleModule.run_command or a stand-in.
    """
    family = ['--xlator-option=transport.address-family=inet6'] if ':' in server else []
    log = f'/var/log/glusterfs/{volume}-renewal.log'
    place = tempfile.mkdtemp(prefix='ha-mail-')
    try:
        code, out, err = run(
            [
                'glusterfs',
                f'--volfile-server={server}',
                f'--volfile-id={volume}',
                f'--client-pid={PURPOSE}',
                f'--log-file={log}',
                *family,
                place,
            ]
        )
        # On a directory that is not mounted, the attribute could be set as well, and nobody would hear of it.
        if code or not os.path.ismount(place):
            raise GlusterError(f'the volume could not be mounted: {(err or out).strip() or "see " + log}')
        try:
            os.setxattr(place, EMPTY, name.encode() + b'\0')
        except OSError as error:
            raise GlusterError(
                f'the other copies could not be told that this one is empty: {error.strerror}'
            ) from error
        finally:
            run(['umount', '--lazy', place])
    finally:
        os.rmdir(place)
