"""For each paging alert, the fault that tests/e2e/test_runbooks_repair.py causes."""

import dataclasses

from lab.game_day import faults


@dataclasses.dataclass
class Case:
    wave: int
    fault: faults.Fault
    page_seconds: int
    labels: dict[str, str] = dataclasses.field(default_factory=dict)


# No runbook may repair a later fault of its wave. The second wave needs the probers, and its drain could restart the
# delay of RedundancyExhausted.
CASES = {
    "SplitBrain": Case(1, faults.host_firewall_drops(["lb1", "lb2"], "meta l4proto 112"), 300),
    "DiskFull": Case(1, faults.package_cache_full(["lb2"]), 780, {"node": "lb2", "mountpoint": faults.PACKAGE_CACHE}),
    "RedundancyExhausted": Case(1, faults.stopped(["mail2"], "etcd"), 840),
    "MonitoringBlind": Case(1, faults.stopped(["mail3", "ops1"], "ha-mail-prober"), 840),
    "SeatDown": Case(2, faults.stopped(["mail1", "mail2"], "dovecot"), 120),
    "ServiceDown": Case(2, faults.stopped(["mail1", "mail2", "mail3"], "postfix"), 120, {"service": "smtp"}),
    "RemedyExhausted": Case(2, faults.hung(["lb1"], "haproxy"), 180, {"node": "lb1", "remedy": "restart_haproxy"}),
}
