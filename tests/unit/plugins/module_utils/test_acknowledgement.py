"""Which silences an acknowledgement ends. tests/monitoring/test_alerting.py has the real Alertmanager."""

from unittest import mock

import pytest

from ansible_collections.mail.ha.plugins.module_utils._monitoring.acknowledgement import acknowledge


def silence(identifier, node, comment="Acknowledged: on it", state="active"):
    labels = {"alertname": "SeatDown", "severity": "page", "node": node}
    matchers = [{"name": name, "value": value} for name, value in labels.items()]
    return {"id": identifier, "matchers": matchers, "status": {"state": state}, "comment": comment}


SILENCES = [
    silence("first", "mail1"),
    silence("second", "mail2"),
    silence("expired", "mail1", state="expired"),
    silence("amtool", "mail1", comment="Acknowledged by phone"),
]


@pytest.mark.parametrize(
    ("options", "check_mode", "ended"),
    [
        ({}, False, ["silence/first", "silence/second"]),
        ({"node": "mail1"}, False, ["silence/first"]),
        ({"alert": "DiskFull"}, False, []),
        ({}, True, []),
    ],
)
def test_a_withdrawal_ends_only_the_acknowledgements_that_it_names(options, check_mode, ended):
    server = mock.Mock()
    server.api.side_effect = lambda _method, path, *_body: SILENCES if path == "silences" else []
    acknowledge(server, {"minutes": 0, "alert": "", "node": ""} | options, check_mode=check_mode)
    assert [call.args[1] for call in server.api.call_args_list if call.args[0] == "DELETE"] == ended
