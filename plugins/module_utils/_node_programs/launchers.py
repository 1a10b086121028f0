# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files at the programs' public paths.

A launcher reads the link to the current version once, so its process never imports from two versions. It is not a
symbolic link, because Python would resolve that twice (script and import path), and keepalived only when it loads its
configuration. It contains the checksum of the program's code, so its modification time tells whether a daemon has to
restart (mail.ha.unit_outdated_info).
"""

from __future__ import annotations

from pathlib import Path

from ansible_collections.mail.ha.plugins.module_utils._node_programs import project, releases

MARKER = '# Launcher, managed by Ansible (role node_library).'
# Only C modules, because some programs run for each delivery. lockf, because any user could block a flock.
TEMPLATE = """\
{shebang}
{marker} Code: {checksum}
import fcntl, posix, sys
sys.path.insert(0, {root!r} + '/' + posix.readlink({root!r} + '/current'))
fcntl.lockf(posix.open(sys.path[0] + '/{seal}', posix.O_RDONLY), fcntl.LOCK_SH)
exec(type(__loader__)('__main__', sys.path[0] + '/bin/{program}').get_code('__main__'))
"""


def render(root: Path, program: str, files: project.Files, pending: bool = False) -> bytes:
    """Return a launcher. A pending one works too, but lacks the checksum, so it is certain to be written again."""
    return TEMPLATE.format(
        shebang=files[f'bin/{program}'].partition(b'\n')[0].decode(),
        marker=MARKER,
        root=str(root),
        program=program,
        seal=releases.SEAL,
        checksum='pending' if pending else project.checksum(project.code_of(program, files)),
    ).encode()


def write(path: Path, content: bytes) -> None:
    """Replace a program, atomically and durably."""
    temporary = path.with_name('.new-launcher')
    temporary.write_bytes(content)
    temporary.chmod(0o755)
    releases.sync(temporary)
    temporary.replace(path)
    releases.sync(path.parent)
