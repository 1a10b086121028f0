"""What the remedies read from and do to the local machine."""

import contextlib
import functools
import http.client
import json
import pathlib
import time

from ansible_collections.mail.ha.plugins.module_utils._health.checks import patroni
from ansible_collections.mail.ha.plugins.module_utils._operations import lease
from ha_mail import Problem, commands, maintenance, tls
from ha_mail.monitoring.remedies import probes

COMMAND_SECONDS = 10
EVIDENCE_SECONDS = 4
MAX_PROCESSES = 200
PROBES = {
    "dovecot": probes.dovecot,
    "postfix": probes.postfix,
    "haproxy": probes.haproxy,
    "rspamd": probes.rspamd,
    "valkey": probes.valkey,
    "valkey_proxy": probes.valkey_proxy,
}
# Services that not every site has, each with a file that its role installs.
OPTIONAL = {
    "rspamd": "/usr/local/lib/ha-mail/check-rspamd",
    "valkey": "/etc/systemd/system/ha-mail-valkey.service",
    "valkey_proxy": "/etc/systemd/system/ha-mail-valkey-proxy.service",
}


def unit_of(service: str) -> str:
    """The name of a service's unit."""
    return {"valkey": "ha-mail-valkey", "valkey_proxy": "ha-mail-valkey-proxy"}.get(service, service) + ".service"


class Machine:
    """Methods that run a command raise Problem if it fails."""

    state_directory = pathlib.Path("/var/lib/ha-mail-health")
    metrics_file = pathlib.Path("/run/ha-mail-metrics/remedies.prom")
    lease_file = pathlib.Path("/var/lib/ha-mail-lock/lease.json")
    disk_hung_file = pathlib.Path("/run/mail-store-disk-hung")
    cgroups = pathlib.Path("/sys/fs/cgroup/system.slice")

    monotonic = staticmethod(time.monotonic)
    wall_time = staticmethod(time.time)
    sleep = staticmethod(time.sleep)

    def __init__(self, patroni_url: str, ca_file: str | None) -> None:
        self._patroni_url, self._ca_file = patroni_url, ca_file

    def optional_services(self) -> list[str]:
        """Those that are installed here."""
        return [service for service, path in OPTIONAL.items() if pathlib.Path(path).exists()]

    def probe(self, service: str, timeout: float) -> str:
        """One of the results in the module probes."""
        if service != "patroni":
            return PROBES[service](timeout)
        try:
            context = tls.trusting(self._ca_file or f"{tls.DIRECTORY}/ca.crt")
        except OSError:
            return probes.FAILING
        return probes.patroni(self._patroni_url, context, timeout)

    def database_has_rejoined(self, timeout: float) -> bool:
        """Whether PostgreSQL streams or leads. /health and /replica also pass on a replica that receives nothing."""
        try:
            status = patroni.fetch(f"{self._patroni_url}/patroni", self._ca_file, timeout)
            return status["state"] == "running" and (
                status["role"] in ("primary", "standby_leader") or status["replication_state"] == "streaming"
            )
        except (OSError, ValueError, KeyError, TypeError, http.client.HTTPException):
            return False

    def invocation(self, service: str) -> str:
        """The ID of the unit's current run; empty while it starts, stops, is stopped or is frozen by systemctl."""
        properties = "--property=ActiveState,FreezerState,InvocationID"
        text = commands.output("systemctl", "show", properties, unit_of(service), seconds=COMMAND_SECONDS)
        unit = dict(line.partition("=")[::2] for line in text.splitlines())
        running = unit.get("ActiveState") in {"active", "reloading"} and unit.get("FreezerState") == "running"
        return unit.get("InvocationID", "") if running else ""

    def in_maintenance(self) -> bool:
        """Also true if the state is unreadable."""
        return maintenance.read_state()[0] != "ready"

    def locked(self) -> bool:
        """Whether a playbook has the cluster lock's lease on this node. Also true if the lease is unreadable."""
        try:
            record = json.loads(self.lease_file.read_bytes())
            now = lease.Clock(self._boot_id, time.clock_gettime(time.CLOCK_BOOTTIME), time.time())
            return lease.seconds_left(record, now) > 0
        except FileNotFoundError as error:
            return error.filename != str(self.lease_file)
        except (OSError, ValueError, KeyError, TypeError):
            return True

    @functools.cached_property
    def _boot_id(self) -> str:
        return pathlib.Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii").strip()

    def _pids(self, service: str) -> list[int]:
        return [int(pid) for pid in (self.cgroups / unit_of(service) / "cgroup.procs").read_bytes().split()]

    def waits_for_disk(self, service: str) -> bool:
        """Whether the mail disk hangs, or a process of the unit stays in uninterruptible sleep for a second."""
        waiting = self._pids(service)
        for _ in range(5):
            waiting = [pid for pid in waiting if probes.process_state(pid) == "D"]
            if not waiting:
                return self.disk_hung_file.exists()
            self.sleep(0.25)
        return True

    def evidence(self, service: str) -> str:
        """What a restart would destroy, and the unit's last log lines."""
        lines = [f"Processes of {service} (pid, state, name, wait channel):"]
        for pid in self._pids(service)[:MAX_PROCESSES]:
            with contextlib.suppress(OSError):
                details = [pathlib.Path(f"/proc/{pid}/{name}").read_bytes().strip() for name in ("comm", "wchan")]
                lines.append(f"{pid} {probes.process_state(pid)} {b' '.join(details).decode(errors='replace')}")
        for name in ("loadavg", "pressure/cpu", "pressure/io", "pressure/memory"):
            with contextlib.suppress(OSError):
                lines += [f"/proc/{name}:", pathlib.Path("/proc", name).read_text(encoding="ascii")]
        try:
            lines.append(
                commands.output("journalctl", f"--unit={unit_of(service)}", "--lines=100", seconds=EVIDENCE_SECONDS)
            )
        except Problem as problem:
            lines.append(str(problem))
        return "\n".join(lines)

    def kill(self, service: str) -> None:
        """Kill all processes of a unit, which systemd then starts again.

        "systemctl restart" would send SIGCONT: a Dovecot would resume writing to seats that have moved. It would also
        wait for the stop timeout, and start a unit that an administrator has just stopped.
        """
        # The exit code may report a process that had already ended. The probe that follows decides.
        commands.run("systemctl", "kill", "--signal=KILL", unit_of(service), seconds=COMMAND_SECONDS)

    def flush(self) -> None:
        """Have Postfix retry all deferred mail."""
        commands.output("postqueue", "-f", seconds=COMMAND_SECONDS)

    def drain(self) -> None:
        """Send new work to the other nodes. All daemons keep running."""
        commands.output("/usr/local/lib/ha-mail/maintenance", "enter", "drain", seconds=COMMAND_SECONDS)
