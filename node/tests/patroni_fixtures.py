"""Patroni's output, for the tests of the programs that read it."""


def member(name, role="Quorum Standby", state="streaming", priority=2, lag=0):
    """A line of `patronictl list --format json` (Patroni 4.0.7)."""
    line = {
        "Cluster": "ha-mail",
        "Member": name,
        "Host": f"{name}.nodes.ha.test",
        "Role": role,
        "State": state,
        "TL": 1,
    }
    return (
        line
        | ({"Lag in MB": lag} if role != "Leader" else {})
        | ({"Tags": {"failover_priority": priority}} if priority else {})
    )
