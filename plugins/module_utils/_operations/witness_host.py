# Copyright: the ha-mail authors
# GNU General Public License v3.0+ (see https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask the members of the witness etcd, and carry out on this host what witness.py decides. Every wait has a limit."""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import json
import pathlib
import secrets
import shutil
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.mail.ha.plugins.module_utils._health import asking
from ansible_collections.mail.ha.plugins.module_utils._operations import witness
from ansible_collections.mail.ha.plugins.module_utils._operations.witness import Action, Member, Plan, State, View

REQUEST_SECONDS = 4
# For a start, an election, or a membership change, which etcd refuses until all voters were connected for 5 s.
STEP_SECONDS = 30
# A member that is starting shows an old member list until it has replayed its log, and an election hides a quorum.
CONFIRM_SECONDS = 3


class ClusterError(Exception):
    """A member refused a request or did not answer. A later run continues from whatever was done."""


class UnitError(Exception):
    """systemctl failed."""


@dataclasses.dataclass(frozen=True)
class Client:
    """HTTPS requests with the node's certificate."""

    context: ssl.SSLContext
    client_port: int
    peer_port: int

    def _request(self, address: str, port: int, path: str, body: Any = None) -> tuple[Any, Any]:
        connection = http.client.HTTPSConnection(address, port, timeout=REQUEST_SECONDS, context=self.context)
        try:
            connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body))
            response = connection.getresponse()
            content = response.read()
            if response.status != 200:
                raise ClusterError(f"{address} answered {path} with {content.decode(errors='replace').strip()}")
            return json.loads(content), response.headers
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise ClusterError(f"{address} did not answer {path}: {error}") from error
        finally:
            connection.close()

    def membership(self, address: str, verb: str, body: Mapping[str, Any]) -> Any:
        """Call etcd's membership API through its JSON gateway."""
        return self._request(address, self.client_port, f"/v3/cluster/member/{verb}", body)[0]

    def view(self, member: Member) -> View | None:
        """What a member knows. Its peer port answers without a quorum too."""
        try:
            listed, headers = self._request(member.address, self.peer_port, "/members")
        except ClusterError:
            return None
        view = View(int(headers["X-Etcd-Cluster-ID"], 16), witness.entries(listed), quorum=False)
        if view.worked:
            with contextlib.suppress(ClusterError):
                current = self.membership(member.address, "list", {"linearizable": True})
                return View(view.cluster_id, witness.entries(current["members"]), quorum=True)
        return view

    def serves(self, address: str) -> bool:
        """Whether a member answers at the client port, which more hosts may reach than the peer port."""
        try:
            self._request(address, self.client_port, "/version")
        except ClusterError:
            return False
        return True


@dataclasses.dataclass
class Host:
    """The member on this host. ``done`` collects the changes, which check mode only names."""

    me: Member
    members: Sequence[Member]
    # Address by name of the hosts that may have been members.
    candidates: Mapping[str, str]
    client: Client
    unit: str
    data_dir: pathlib.Path
    first_start_file: pathlib.Path
    check_mode: bool
    done: list[str] = dataclasses.field(default_factory=list)

    def observe(self) -> State:
        """Ask all members at once."""
        asked = list(dict.fromkeys([*self.members, self.me]))
        with ThreadPoolExecutor(len(asked)) as pool:
            return State(self.me, self._has_data(), dict(zip(asked, pool.map(self.client.view, asked), strict=True)))

    def converge(self, restart: bool) -> list[str]:
        """Make this host a working member if that is safe now, and return the problems that remain."""
        if self._has_data() and not self._is_running():
            if not self._change("start"):
                return []
            self._systemctl("start")
            self._settle()
        elif restart and self._has_data():
            if not witness.may_restart(self.observe()):
                return [
                    "it was not restarted for its new configuration, because the quorum depends on it; expected both "
                    "other members to work. Run again when they do."
                ]
            if self._change("restart"):
                self._systemctl("restart")
                self._settle()
        return self._take_place()

    def _take_place(self) -> list[str]:
        state, plan = self._decide()
        if plan.refusal:
            return [plan.refusal]
        if plan.action is Action.NONE:
            return witness.problems(state)
        if not self._change(plan.action.value):
            return []
        try:
            self._carry_out(state, plan)
        except ClusterError as error:
            return [f'it could not {plan.action.value}: {error}. See "journalctl -u {self.unit}", and run again.']
        return witness.problems(self._settle())

    def _decide(self) -> tuple[State, Plan]:
        """Anything but leaving the member alone has to follow from two observations in a row."""
        before = Plan()
        deadline = time.monotonic() + STEP_SECONDS
        while True:
            state = self.observe()
            if witness.plan(state).action is Action.FOUND:
                state = dataclasses.replace(state, serving=self._serving())
            plan = witness.plan(state)
            if plan in (before, Plan()):
                return state, plan
            if time.monotonic() > deadline:
                return state, Plan(refusal="the members keep changing their answers, expected stable ones. Run again.")
            before = plan
            time.sleep(CONFIRM_SECONDS)

    def _serving(self) -> list[str]:
        hosts = {**self.candidates, **{member.name: member.address for member in self.members}}
        del hosts[self.me.name]
        with ThreadPoolExecutor(len(hosts)) as pool:
            answers = pool.map(self.client.serves, hosts.values())
            return [name for name, serves in zip(hosts, answers, strict=True) if serves]

    def _carry_out(self, state: State, plan: Plan) -> None:
        if plan.action is Action.FOUND:
            self._erase()
            self._start_first(witness.founding_settings(self.me, self.members, plan.token or secrets.token_hex(8)))
            return
        voter = next(iter(state.with_quorum)).address
        entry_id = plan.entry_id
        if plan.action is Action.JOIN:
            self._erase()
            if entry_id:
                self._reconfigure(voter, "remove", {"ID": str(entry_id)}, done_if="member not found")
            # A learner has no vote, so the quorum does not depend on it before it has the data.
            learner = {"peerURLs": [self.me.peer_url], "isLearner": True}
            self._reconfigure(voter, "add", learner, done_if="Peer URLs already exists")
            listed = self._lists_with_me(state)
            self._start_first(witness.joining_settings(self.members, listed))
            entry_id = next(entry.id for entry in listed if entry.peer_url == self.me.peer_url)
        # With the closing quote: the refusal of a learner that has not caught up begins with the same words.
        self._reconfigure(voter, "promote", {"ID": str(entry_id)}, done_if='can only promote a learner member"')

    def _lists_with_me(self, state: State) -> tuple[witness.Entry, ...]:
        """etcd takes its id from any one member, so each must have applied the addition before it starts."""
        views = [self.client.view(member) for member in state.with_quorum]
        lists = [view.entries for view in views if view and view.quorum and view.entry(self.me)]
        if len(lists) < len(views):
            raise ClusterError("not all other members have confirmed that it was added")
        return lists[0]

    def _reconfigure(self, address: str, verb: str, body: Mapping[str, Any], done_if: str) -> None:
        """``done_if`` is etcd's refusal if an attempt whose answer was lost has succeeded."""
        deadline = time.monotonic() + STEP_SECONDS
        while True:
            try:
                self.client.membership(address, verb, body)
                return
            except ClusterError as error:
                if done_if in str(error):
                    return
                if time.monotonic() > deadline:
                    raise
            time.sleep(1)

    def _erase(self) -> None:
        self._systemctl("stop")
        if (self.data_dir / "member").exists():
            # Renamed first, so that an interruption leaves no partial log to start from.
            shutil.rmtree(self.data_dir / "erased", ignore_errors=True)
            shutil.rmtree((self.data_dir / "member").rename(self.data_dir / "erased"))

    def _start_first(self, settings: Mapping[str, str]) -> None:
        """The settings must not outlive this start: with them, a member that lost its log would vote again."""
        lines = "".join(f"{name}={value}\n" for name, value in settings.items())
        try:
            self.first_start_file.write_text(lines, encoding="utf-8")
            self._systemctl("start")
            if not _wait(lambda: self.client.view(self.me) is not None, STEP_SECONDS):
                self._systemctl("stop")
                raise ClusterError(f"etcd did not answer within {STEP_SECONDS} s of its first start")
        finally:
            self.first_start_file.unlink(missing_ok=True)

    def _settle(self) -> State:
        """After a start, wait for a quorum only if another member of the same cluster is there to form one."""
        _wait(lambda: self.client.view(self.me) is not None, STEP_SECONDS / 2)
        deadline = time.monotonic() + STEP_SECONDS
        while True:
            state = self.observe()
            own = state.own
            peers = [view for view in state.others.values() if own and view.cluster_id == own.cluster_id]
            if not own or not peers or all(view.quorum for view in (own, *peers)) or time.monotonic() > deadline:
                return state
            time.sleep(1)

    def _change(self, name: str) -> bool:
        self.done.append(name)
        return not self.check_mode

    def _has_data(self) -> bool:
        """A write-ahead log is what etcd itself takes as the sign of an initialised member."""
        return any(self.data_dir.glob("member/wal/*.wal"))

    def _is_running(self) -> bool:
        return bool(asking.run(["systemctl", "is-active", "--quiet", self.unit])[0] == 0)

    def _systemctl(self, verb: str) -> None:
        result = asking.run(["systemctl", verb, self.unit])
        if result[0]:
            raise UnitError(f'"systemctl {verb} {self.unit}" failed: {result[2].strip()}')


def _wait(condition: Callable[[], bool], seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.5)
    return True
