"""Boot a copy of a lab node in QEMU, on Debian's kernel and without a network."""

from __future__ import annotations

import json
import pathlib
import re
import shutil
from collections.abc import Mapping

from .. import commands, nodes

# What Debian's installer adds on a real machine, and the lab's image lacks.
PACKAGES = ("apparmor", "linux-sysctl-defaults", "udev")
# It has ext4 and NVMe built in, and so needs no initrd.
KERNEL_PACKAGE = "linux-image-cloud-amd64"
STEP_SECONDS, BOOT_SECONDS = 900, 2400
UNIT = """[Unit]
DefaultDependencies=no
{order}
[Service]
{service}
"""


def read_interfaces(node: str) -> dict[str, list[str]]:
    """The node's own addresses. VIPs and seats have a host prefix, and are keepalived's to add."""
    links = json.loads(nodes.on(node, "ip", "-json", "address", "show", "type", "veth"))
    return {
        link["ifname"]: [
            f"{address['local']}/{address['prefixlen']}"
            for address in link["addr_info"]
            if address["scope"] == "global" and address["prefixlen"] not in (32, 128)
        ]
        for link in links
        if "ifname" in link
    }


def copy_disk(node: str, root: pathlib.Path) -> None:
    """The node has to be stopped. Its /etc/hostname is podman's, and not on its disk."""
    mounted = nodes.podman("mount", nodes.container(node)).stdout.strip()
    try:
        commands.run("cp", "--archive", mounted, root, timeout=STEP_SECONDS)
    finally:
        nodes.podman("unmount", nodes.container(node))
    (root / "etc/hostname").write_text(f"{node}\n")


def _chroot(root: pathlib.Path, script: str) -> str:
    """Without /sys and /proc, so that no package loads a profile or a setting into this machine's kernel."""
    environment = {"DEBIAN_FRONTEND": "noninteractive", "PATH": "/usr/sbin:/usr/bin", "TMPDIR": None, "LC_ALL": "C"}
    return commands.run("chroot", root, "sh", "-ec", script, env=environment, timeout=STEP_SECONDS).stdout


def install_kernel(root: pathlib.Path) -> pathlib.Path:
    """Returns the kernel's file."""
    resolver, policy = root / "etc/resolv.conf", root / "usr/sbin/policy-rc.d"
    own_resolver = resolver.read_text()
    shutil.copyfile("/etc/resolv.conf", resolver)
    policy.write_text("#!/bin/sh\nexit 101\n")
    policy.chmod(0o755)
    # The image's lists have only the packages of the roles.
    _chroot(root, "rm -f /var/lib/apt/lists/*_dists_*; apt-get -qq update --error-on=any")
    _chroot(root, f"apt-get -qq install --yes --no-install-recommends {' '.join(PACKAGES)}")
    release = re.findall(r"Depends: linux-image-(\S+)", _chroot(root, f"apt-cache depends {KERNEL_PACKAGE}"))[0]
    # Unpacked and not installed, which would build an initrd.
    _chroot(
        root,
        f"""cd "$(mktemp -d)"; apt-get -qq download linux-image-{release}
        dpkg-deb --fsys-tarfile *.deb | tar --extract --keep-directory-symlink --directory=/; rm *.deb
        depmod {release}; apt-get clean""",
    )
    policy.unlink()
    resolver.write_text(own_resolver)
    return root / f"boot/vmlinuz-{release}"


def _add_unit(root: pathlib.Path, name: str, order: str, service: str) -> None:
    (root / "etc/systemd/system" / name).write_text(UNIT.format(order=order, service=service))
    _chroot(root, f"systemctl add-wants sysinit.target {name}")


def adapt(root: pathlib.Path, interfaces: Mapping[str, list[str]], program: pathlib.Path) -> None:
    """Give the machine modules, its own clock and interfaces. It runs a Python program, and switches itself off."""
    _chroot(root, "systemctl unmask systemd-modules-load.service; sed -i 's/-F -1 -x/-F 1/' /etc/default/chrony")
    steps = []
    for name, addresses in interfaces.items():
        steps += [f"link add {name} up type dummy", *(f"address add {address} dev {name}" for address in addresses)]
    network = "Type=oneshot\nRemainAfterExit=yes\n" + "".join(f"ExecStart=ip {step}\n" for step in steps)
    _add_unit(root, "lab-interfaces.service", "Before=sysinit.target", network)
    shutil.copyfile(program, root / "root/guest.py")
    _add_unit(
        root,
        "lab-guest.service",
        "After=basic.target",
        "ExecStart=python3 /root/guest.py\nExecStopPost=systemctl poweroff -ff\nStandardError=journal+console",
    )


def boot(root: pathlib.Path, kernel: pathlib.Path, output: pathlib.Path) -> str:
    """Returns what the guest wrote to its second serial port. Its console goes to console.log in `output`."""
    disk, written = root.with_name("disk.img"), output / "ttyS1"
    commands.run("mke2fs", "-q", "-t", "ext4", "-d", root, disk, "8G", timeout=STEP_SECONDS)
    # The kernel would drop some denials of a burst.
    arguments = "root=/dev/nvme0n1 rootwait rw console=ttyS0 panic=-1 sysctl.kernel.printk_ratelimit=0"
    commands.run(
        *("qemu-system-x86_64", "-nodefaults", "-display", "none", "-no-reboot", "-nic", "none", "-m", "2048"),
        # The guest's clock follows its instructions, so no timeout expires because this machine is slow or busy.
        *("-accel", "tcg", "-icount", "shift=0,sleep=off", "-device", "virtio-rng-pci"),
        *("-drive", f"file={disk},format=raw,if=none,id=disk,cache=unsafe", "-device", "nvme,drive=disk,serial=lab"),
        *("-serial", f"file:{output / 'console.log'}", "-serial", f"file:{written}"),
        *("-kernel", kernel, "-append", arguments),
        timeout=BOOT_SECONDS,
    )
    return written.read_text()
