# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""The text is apt's own of Debian 13, shortened."""

from __future__ import annotations

from ansible_collections.mail.ha.plugins.module_utils._operations import node_upgrades
from ansible_collections.mail.ha.plugins.modules import node_upgrades_info

SIMULATED = '''NOTE: This is only a simulation!
Reading package lists...
Building dependency tree...
Reading state information...
Calculating upgrade...
The following packages have been kept back:
  linux-image-amd64 postgresql-17
The following NEW packages will be installed:
  libnew1
3 upgraded, 1 newly installed, 0 to remove and 2 not upgraded.
Inst haproxy [3.0.11-1+deb13u4] (3.0.11-1+deb13u5 Debian-Security:13/stable-security [amd64])
Inst libssl3t64 [3.5.1-1] (3.5.4-1~deb13u1 Debian:13.2/stable, Debian-Security:13/stable-security [amd64]) []
Inst libnew1 (1.0-1 Debian:13.2/stable [amd64])
Inst tzdata [2025b-4+deb13u1] (2025c-1 Debian:13.2/stable [all])
Conf haproxy (3.0.11-1+deb13u5 Debian-Security:13/stable-security [amd64])
'''
MAPS = '''7f0000000000-7f0000001000 r-xp 00000000 fe:00 1234   /usr/lib/x86_64-linux-gnu/libssl.so.3%s
7f262269d000-7f2627645000 rw-s 00000000 00:01 13410                      /dev/zero (deleted)
7f262269c000-7f262269d000 rw-s 00000000 00:01 0                          /SYSV001a0277 (deleted)
'''


def test_packages():
    packages, kept = node_upgrades.packages(SIMULATED)
    assert packages == [
        {'name': 'haproxy', 'old': '3.0.11-1+deb13u4', 'new': '3.0.11-1+deb13u5', 'security': True},
        {'name': 'libssl3t64', 'old': '3.5.1-1', 'new': '3.5.4-1~deb13u1', 'security': True},
        {'name': 'libnew1', 'old': None, 'new': '1.0-1', 'security': False},
        {'name': 'tzdata', 'old': '2025b-4+deb13u1', 'new': '2025c-1', 'security': False},
    ]
    assert kept == ['linux-image-amd64', 'postgresql-17']
    assert [package['name'] for package in node_upgrades.packages(SIMULATED, security=True)[0]] == [
        'haproxy',
        'libssl3t64',
    ]
    assert node_upgrades.packages('0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded.\n') == ([], [])


def test_services_that_run_what_was_replaced(tmp_path):
    for pid, (deleted, cgroup) in enumerate(
        [
            (' (deleted)', '0::/system.slice/system-postfix.slice/postfix@-.service\n'),
            ('', '0::/system.slice/chrony.service\n'),
            (' (deleted)', '12:cpu:/x\n1:name=systemd:/machine/system.slice/dovecot.service/payload\n0::/\n'),
            (' (deleted)', '0::/init.scope\n'),
            (' (deleted)', '0::/user.slice/user-0.slice/user@0.service/init.scope\n'),
            (' (deleted)', '0::/system.slice/dbus.service\n'),
        ],
        1,
    ):
        place = tmp_path / 'proc' / str(pid)
        place.mkdir(parents=True)
        (place / 'maps').write_text(MAPS % deleted, encoding='utf-8')
        (place / 'cgroup').write_text(cgroup, encoding='utf-8')
    (tmp_path / 'proc/7').mkdir()  # it has ended meanwhile
    (tmp_path / 'proc/8').mkdir()
    for name, text in {
        'comm': 'sshd-session\n',
        'maps': MAPS % ' (deleted)',
        'cgroup': '0::/system.slice/ssh.service\n',
    }.items():
        (tmp_path / 'proc/8' / name).write_text(text, encoding='utf-8')
    found = node_upgrades_info.answer(False, lambda argv: (0, SIMULATED, ''), tmp_path)
    assert found['restart'] == ['dovecot.service', 'postfix@-.service']
    assert found['reboot'] == ['dbus.service runs files that were replaced.'] and len(found['packages']) == 4


def test_the_network_is_not_restarted_under_the_connection(tmp_path):
    network = ['dhcpcd.service', 'ifup@ens3.service', 'networking.service', 'systemd-networkd.service']
    for pid, unit in enumerate([*network, 'dovecot.service', 'networking-stats.service']):
        place = tmp_path / 'proc' / str(pid)
        place.mkdir(parents=True)
        (place / 'maps').write_text(MAPS % ' (deleted)', encoding='utf-8')
        (place / 'cgroup').write_text(f'0::/system.slice/{unit}\n', encoding='utf-8')
    found = node_upgrades_info.answer(False, lambda argv: (0, '', ''), tmp_path)
    assert found['restart'] == ['dovecot.service', 'networking-stats.service']
    assert found['reboot'] == [f'{unit} runs files that were replaced.' for unit in network]


def test_reasons_for_a_reboot():
    boot = ['vmlinuz-6.12.9+deb13-amd64', 'vmlinuz-6.12.48+deb13-amd64', 'config-6.12.57+deb13-amd64', 'grub']
    assert node_upgrades.reboot_reasons('6.12.48+deb13-amd64', boot, None, []) == []
    assert node_upgrades.reboot_reasons('6.12.9+deb13-amd64', boot, None, []) == [
        'kernel 6.12.9+deb13-amd64 runs, and 6.12.48+deb13-amd64 is installed.'
    ]
    assert node_upgrades.reboot_reasons('6.18.44-other', boot, None, []) == [], 'a kernel of the host'
    assert node_upgrades.reboot_reasons('6.1', [], 'linux-base\nlibc6\nlibc6\n', []) == [
        'packages ask for it (libc6, linux-base).'
    ]
