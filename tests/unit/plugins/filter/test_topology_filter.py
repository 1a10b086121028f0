"""The filter `members` reads each host once in the process of a task, and every time in that of the playbook."""

import collections
import multiprocessing

import pytest

from ansible_collections.mail.ha.plugins.filter import topology


class CountingHostvars(collections.UserDict):
    reads = 0

    def __getitem__(self, name):
        self.reads += 1
        return super().__getitem__(name)


@pytest.mark.parametrize(("parent", "reads"), [(None, 4), (object(), 2)])
def test_hosts_are_read_again_only_where_they_can_change(monkeypatch, parent, reads):
    monkeypatch.setattr(multiprocessing, "parent_process", lambda: parent)
    for address in ("192.0.2.1", "192.0.2.2"):
        hostvars = CountingHostvars({"a": {"mail_address": address}, "outside": {}})
        for _call in range(2):
            found = topology.members(iter(["a", "outside"]), hostvars, "x.test")
            assert found == [{"name": "a", "address": address, "fqdn": "a.x.test"}]
        assert hostvars.reads == reads
