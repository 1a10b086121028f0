"""When a rebuilt node overwrites the identity and the peers of its glusterd."""

import pathlib

import pytest

from ansible_collections.mail.ha.plugins.module_utils._store import gluster
from ansible_collections.mail.ha.plugins.modules import gluster_volume

ANSWERS = pathlib.Path(__file__).parents[1] / "module_utils/fixtures/gluster"
KEEPER, OTHER, REBUILT, NEW = (f"192.0.2.{number}" for number in (21, 22, 23, 24))
FRESH = {"glusterd.info": "UUID=fresh\noperating-version=110000\n"}


@pytest.fixture(name="files")
def fixture_files(tmp_path, monkeypatch):
    """Reads those of a glusterd that was just installed."""
    (tmp_path / "glusterd.info").write_text(FRESH["glusterd.info"])
    monkeypatch.setattr(gluster_volume, "GLUSTERD_INFO", str(tmp_path / "glusterd.info"))
    monkeypatch.setattr(gluster_volume, "GLUSTERD_PEERS", str(tmp_path))
    return lambda: {path.name: path.read_text() for path in tmp_path.iterdir()}


def rejoin(address=REBUILT, check_mode=False, stops=True):
    def run(command):
        if command[0] == "systemctl":
            return int(command[1] == "stop" and not stops), "", "refused"
        return 0, (ANSWERS / f"{command[-2]}_{command[-1]}.xml").read_text(), ""

    parameters = {"name": "mail", "address": address, "members": {KEEPER, OTHER, address}, "brick_members": []}
    gluster_volume.Volume(parameters, check_mode, run).rejoin(KEEPER)


def test_a_rebuilt_node_takes_the_identity_that_the_others_remember(files):
    rejoin()
    peers = {"2e17fc0e-09e0-4ab8-9c36-1733af23c1d1": KEEPER, "f061fae0-cd9c-4ee6-bbc8-e06cde6a6df8": OTHER}
    assert files() == {
        "glusterd.info": "UUID=cf6e3154-400b-404c-bf4a-b9fe4d974d18\noperating-version=110000\n",
        **{uuid: f"uuid={uuid}\nstate=3\nhostname1={address}\n" for uuid, address in peers.items()},
    }


@pytest.mark.parametrize("options", [{"address": NEW}, {"check_mode": True}])
def test_the_identity_stays_on_a_node_that_nobody_remembers_and_in_check_mode(files, options):
    rejoin(**options)
    assert files() == FRESH


def test_the_identity_stays_if_glusterd_does_not_stop(files):
    with pytest.raises(gluster.GlusterError, match="systemctl stop"):
        rejoin(stops=False)
    assert files() == FRESH
