# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether nodes have the configuration of this checkout."""

from __future__ import annotations

import shutil

from ansible_collections.mail.ha.plugins.filter.upgrades import checksum


def test_it_is_the_same_wherever_the_files_lie_and_another_for_other_contents(tmp_path):
    one, other = tmp_path / 'one', tmp_path / 'elsewhere'
    for name in ('group_vars/all.yml', 'hosts.yml', 'secrets/key', 'README.md', '__pycache__/x.pyc'):
        (one / name).parent.mkdir(parents=True, exist_ok=True)
        (one / name).write_text(name, encoding='utf-8')
    shutil.copytree(one, other)
    whole = checksum([one])
    assert whole == checksum([other]) == checksum([one / 'hosts.yml'])
    (other / 'secrets/key').write_text('another', encoding='utf-8')
    (other / 'README.md').unlink()
    assert checksum([other]) == whole
    (other / 'group_vars/all.yml').write_text('another', encoding='utf-8')
    assert checksum([other]) != whole
