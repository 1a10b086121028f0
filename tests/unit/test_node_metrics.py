"""Prometheus drops the text file metrics of other nodes unless role monitoring names them; their alerts never fire."""

import pathlib
import re

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
# These are scraped by HTTP, are a monitor's view of the whole site, or are only printed on request.
NOT_OF_A_NODES_TEXT_FILE = {"ha_mail", "ha_mail_backup", "ha_mail_replicator", "ha_mail_site"}


def test_the_metrics_of_each_program_reach_prometheus():
    kept = yaml.safe_load((ROOT / "roles/monitoring/vars/main.yml").read_text())["__monitoring_node_metrics"]
    sources = ROOT.glob("node/ha_mail/**/*.py")
    namespaces = {name for path in sources for name in re.findall(r'Gauges\("(\w+)"', path.read_text())}
    assert {name for name in namespaces if not f"{name}_".startswith(tuple(kept))} == NOT_OF_A_NODES_TEXT_FILE
