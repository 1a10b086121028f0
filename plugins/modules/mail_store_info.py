#!/usr/bin/python
# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Can this node store mail, and how many more failures does the store take?"""

from __future__ import annotations

DOCUMENTATION = r'''
---
module: mail_store_info
short_description: Read the state of the mail store on one mailserver
version_added: 0.2.0
description:
  - Runs C(mail-store-probe), which writes to the store, and checks that the right file system is mounted. With GlusterFS it also checks
    peers, bricks and healing.
  - Problems of the store are listed in RV(problems); the module itself does not fail.
options:
  engine:
    description: C(mail_store_engine) of role C(mail_store); V(local) where C(mail_store_strategy) is C(replicated).
    type: str
    choices: [glusterfs, mounted, local]
    required: true
  path:
    description: Mount point of the store.
    type: path
    default: /srv/mail
  probe:
    description: The probe of role C(mail_store). It has the list of shared file systems and the time limit of a write.
    type: path
    default: /usr/local/lib/ha-mail/mail-store-probe
  source:
    description:
      - Expected source of the mount at O(path) with O(engine=mounted), as C(findmnt --nofsroot --output SOURCE) shows it on the node.
      - If empty, any shared file system is accepted. With O(engine=glusterfs) it is O(volume), from any of O(volume.members).
    type: str
    default: ''
    version_added: 0.8.0
  volume:
    description: The GlusterFS volume; needed with O(engine=glusterfs).
    type: dict
    suboptions:
      name:
        description: Name of the volume.
        type: str
        required: true
      address:
        description: IP address of this node, one of O(volume.members).
        type: str
        required: true
      members:
        description: IP addresses of all nodes that should be peers.
        type: list
        elements: str
        required: true
      brick_members:
        description: IP addresses of the nodes that should hold a copy.
        type: list
        elements: str
        required: true
      brick_path:
        description: Absolute path of the brick directory on the nodes of O(volume.brick_members).
        type: path
        required: true
  copies:
    description: Whether to ask role C(replicator) for the other copies of the mailboxes too.
    type: bool
    default: false
    version_added: 0.14.0
  min_free_percent:
    description: It is a problem if less than this percentage of the space or of the inodes at O(path) is free. With V(0) that is not checked.
    type: int
    default: 0
    version_added: 0.14.0
  timeout:
    description: Time limit of the probe and of each question to GlusterFS in seconds. It has to be longer than the probe's own limit.
    type: float
    default: 30
author:
  - ha-mail (@ha-mail)
attributes:
  check_mode:
    details: Only writes and removes the probe's file.
  platform:
    details: GlusterFS 11, or any file system that is mounted.
extends_documentation_fragment:
  - mail.ha.attributes
  - mail.ha.attributes.posix
'''

EXAMPLES = r'''
- name: Ask for the health of the store
  mail.ha.mail_store_info:
    engine: glusterfs
    volume:
      name: mail
      address: 192.0.2.21
      members: [192.0.2.21, 192.0.2.22, 192.0.2.23]
      brick_members: [192.0.2.21, 192.0.2.22, 192.0.2.23]
      brick_path: /var/lib/ha-mail/brick
  register: store
  until: not store.problems
  retries: 30
  delay: 2

- name: Prove that this node can store mail, and that it goes where it should
  mail.ha.mail_store_info:
    engine: mounted
    source: nfs.example.org:/export/mail
  register: store
  failed_when: store.problems | length > 0
'''

RETURN = r'''
problems:
  description: One sentence for each problem; empty when the store is healthy.
  returned: always
  type: list
  elements: str
  sample: ["brick 192.0.2.22:/var/lib/ha-mail/brick is not online"]
writable:
  description: Whether the probe wrote, synced, read and removed its file in time.
  returned: always
  type: bool
  sample: true
write_seconds:
  description: Duration of the probe in seconds; null if it failed.
  returned: always
  type: float
  sample: 0.016
mount:
  description: The mount at O(path), from the kernel's mount table; null if there is none.
  returned: always
  type: dict
  sample:
    type: fuse.glusterfs
    source: 192.0.2.21:mail
    options: [rw, nosuid, nodev, noexec, relatime]
    read_only: false
space:
  description: Free bytes, and the percentages of space and inodes that are free; the latter is null without a fixed number of inodes. Null if unreadable.
  returned: when O(min_free_percent) is set and the store is writable
  type: dict
  version_added: 0.14.0
  sample: {"free_bytes": 81604378624, "free_percent": 73.8, "free_inodes_percent": 96.9}
quorum:
  description: How many bricks must be online for writes, how many are, and whether that is enough.
  returned: when O(engine=glusterfs)
  type: dict
  sample: {"needed": 2, "online": 3, "met": true}
bricks:
  description: The bricks that the volume should have, and whether each is online.
  returned: when O(engine=glusterfs)
  type: list
  elements: dict
  sample: [{"name": "192.0.2.22:/var/lib/ha-mail/brick", "online": true}]
copies:
  description: What role C(replicator) says of this node's copies. Null if it does not answer.
  returned: when O(copies) is true
  type: dict
  version_added: 0.14.0
  sample: {"node": "mail1", "cut_off": false, "different": {}, "peers": {}, "seats": {}}
pending:
  description: Files that wait to be healed, the largest number that any brick reports.
  returned: when O(engine=glusterfs)
  type: int
  sample: 0
split_brain:
  description: Files in split-brain, the largest number that any brick reports.
  returned: when O(engine=glusterfs)
  type: int
  sample: 0
sample:
  description:
    - A sample of what this node's copy holds, for comparing it with the others' (M(mail.ha.cluster_health_info)).
    - C(files) are numbers of files, with 1 for those that were there from C(since) to C(until); all others up to the highest were not there at C(at).
    - Null if the node has no copy, or has not looked twice yet.
  returned: when O(engine=glusterfs)
  type: dict
  version_added: 0.13.0
  sample: {"since": 1790000000.1, "at": 1790000600.1, "until": 1790000900.3, "files": {"0003fa12-7f6f-4c1e": 1}, "all": false}
'''

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.mail.ha.plugins.module_utils._health.checks import end, mail_store


def main():
    """Entry point."""
    module = AnsibleModule(argument_spec=mail_store.ARGUMENTS, supports_check_mode=True, **mail_store.RULES)
    end(module, mail_store)


if __name__ == '__main__':
    main()
