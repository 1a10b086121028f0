"""One run: set-up, rounds of faults under load, recovery, the final views, clean-up."""

import collections
import contextlib
import itertools
import json
import random
import time
from collections.abc import Iterator, Sequence

from . import (
    archive,
    cleanup,
    disks,
    imports,
    moves,
    relays,
    report,
    schedule,
    seats,
    site_restore,
    site_rules,
    verdict,
)
from .accounts import Account, Accounts
from .exceptions import UNRELATED, Exceptions, Record
from .faults import INJECTORS, Injector
from .grey_faults import GREY_INJECTORS
from .lab import REPLICATOR, Lab, LabError, Node, in_parallel, wait_until
from .lost_quorum import QuorumLost
from .results import PROBE_FILE, Results
from .site_faults import SITE_INJECTORS
from .sites import Sites, wait_while

WARM_UP_SECONDS = 8
VERDICT_ATTEMPTS, REREAD_SECONDS = 4, 10
PROXY_SECONDS = 60
# Of the rounds whose faults would hit a serving node anyway. The others begin with the seats where they are.
FAILBACK_SHARE = 1 / 3
NODE_INJECTORS = INJECTORS | GREY_INJECTORS | dict.fromkeys(schedule.QUORUM_KINDS, QuorumLost)


class Run:
    """Writes its events, the histories and the views into the lab's output directory."""

    def __init__(
        self,
        lab: Lab,
        seed: int,
        kinds: Sequence[str],
        recovery_seconds: float,
        *,
        restore: bool = False,
        sites: Sites | None = None,
    ) -> None:
        self.restore, self.sites = restore, sites
        self.lab, self.seed, self.kinds, self.recovery_seconds = lab, seed, kinds, recovery_seconds
        self.results = Results(lab.output)
        self.injectors: dict[schedule.Fault, Injector] = {}
        self.needs_scrub = False
        self.import_under_way: imports.Import | None = None
        self.failback_rng = random.Random(f"{seed} failback")

    def note(self, event: str, text: str = "", **details: object) -> None:
        """Save and print an event."""
        record: Record = {"event": event, "time": time.time(), "text": text.strip(), **details}
        self.results.add_event(record)
        print(report.clock(record["time"]), event, record["text"], flush=True)

    @contextlib.contextmanager
    def noting_problems(self) -> Iterator[None]:
        """A step that fails makes the run fail, and the run goes on so that the verdict still says what was lost."""
        try:
            yield
        except LabError as error:
            self.note("problem", str(error))

    def on_mailservers(self, *command: str, timeout: float = 600) -> str:
        """What the mailservers say on which a command fails."""
        return "; ".join(
            filter(None, in_parallel(lambda node: node.failure_of(*command, timeout=timeout), self.lab.mailservers))
        )

    def until_success(self, *command: str) -> None:
        """Repeat a command until it succeeds on all mailservers at once."""
        deadline = time.monotonic() + self.recovery_seconds
        while failure := self.on_mailservers(*command, timeout=self.recovery_seconds):
            if time.monotonic() > deadline:
                raise LabError(f"`{' '.join(command)}` still fails after {self.recovery_seconds:.0f} s: {failure}")
            time.sleep(1)

    def statuses(self) -> list[Record]:
        """The seats, as each replicator that answers reports them."""
        return [status["seats"] for status in self.replicators()]

    def replicators(self) -> list[Record]:
        """The status of each replicator that answers."""
        answers = in_parallel(lambda node: node.status(node.replicator_settings()["port"]), self.lab.mailservers)
        return [answer for answer in answers if answer]

    def wait_for_redundancy(self) -> None:
        """Wait until each seat is served once and both of its copies are complete, and those at the other site."""
        if self.sites:
            self.sites.wait_until_current(self.recovery_seconds)

        def all_served() -> bool:
            serving = [seat for states in self.statuses() for seat, state in states.items() if state["serving"]]
            return sorted(serving) == sorted(self.lab.seats)

        wait_until(all_served, self.recovery_seconds, "one mailserver serves each seat")
        # A replicator without epochs has no scrub. The first scrub may miss a copy that is still catching up.
        if self.needs_scrub and any("epoch" in state for states in self.statuses() for state in states.values()):
            for command in (["scrub"], ["wait", "20"], ["scrub"]):
                self.until_success(REPLICATOR, *command)
        self.needs_scrub = False
        self.until_success(REPLICATOR, "wait", "20")
        if self.sites:
            # `replicator wait` leaves these out, because no node can help that the other site is unreachable.
            wait_while(lambda: site_rules.far_backlog(self.replicators()), self.recovery_seconds)

    def recover(self) -> None:
        """Close the window of the faults so far."""
        with self.noting_problems():
            self.wait_for_redundancy()
            self.note("redundant")

    def count_moves(self, always: bool = True) -> None:
        """Note the seats that have moved since the last count. For the verdict, this ends a round."""
        with self.noting_problems():
            if (found := moves.only_moves(self.seat_log.new_promotions())) or always:
                self.note("moves", moves.summary(found), moves=found, seats=self.lab.seats, hold_down=self.hold_down)

    def fail_back(self) -> None:
        """Bring the seats to their preferred holders, unless the other site is active."""
        if not self.sites or self.sites.active() is self.sites.home:
            seats.fail_back(self.lab, self.recovery_seconds)
            self.wait_for_redundancy()

    def fail_back_between_rounds(self) -> None:
        """The same, with the events that tell the verdict that these moves were asked for."""
        self.count_moves(always=False)
        self.note("failback")
        with self.noting_problems():
            self.fail_back()
            self.note("redundant")
        self.count_moves(always=False)

    def needs_failback(self, steps: list[schedule.Step]) -> bool:
        """Whether a fault would hit a mail server whose users are all elsewhere, or the seed asks for one anyway."""
        by_chance, primaries = self.failback_rng.random() < FAILBACK_SHARE, seats.primaries(self.lab)
        away = {seat for seat, holders in self.lab.seats.items() if primaries.get(seat) != holders[0]}
        in_use = {account.seat for account in self.accounts.current}
        idle = {self.lab.seats[seat][0] for seat in away & in_use} - {primaries.get(seat) for seat in in_use}
        return bool(away) and (by_chance or any(step.fault.node in idle for step in steps))

    def heal_everything(self) -> None:
        """Undo all faults, and finish a switch or a rejoin that is due."""
        cleanup.heal_everything(self.lab)
        if self.sites:
            with self.noting_problems():
                self.sites.put_in_order()

    def set_up(self) -> None:
        """Disks, programs, accounts and users."""
        self.heal_everything()
        if self.sites:
            self.sites.start_sampling(lambda text: self.note("problem", text))
        if self.restore or set(self.kinds) & set(schedule.NEED_DISKS):
            in_parallel(lambda node: disks.script(node, "attach"), self.lab.mailservers)
        in_parallel(Node.install_programs, [self.lab.outside, *self.lab.mailservers])
        self.wait_for_redundancy()
        self.fail_back()
        self.seat_log, self.hold_down = seats.SeatLog(self.lab), seats.hold_down(self.lab)
        if self.hold_down is None:
            self.note("measured", "This lab's replicator has no hold-down, so seat moves are counted but not judged.")
        self.accounts = Accounts(self.lab, self.seed, self.sites.addresses if self.sites else ())
        self.accounts.create()
        self.accounts.share()
        self.note(
            "redundant",
            ", ".join(
                f"{account.owner} on {account.seat} ({' '.join(self.lab.seats[account.seat])})"
                for account in self.accounts.all
            ),
        )
        for account in self.accounts.all:
            self.accounts.start_user(account)
        if set(self.kinds) & set(schedule.IMPORT_KINDS):
            self.import_under_way = imports.Import(self.lab, self.accounts)
            self.import_under_way.start()

    def inject(self, fault: schedule.Fault, may_be_healthy: bool) -> None:
        """Inject a fault, and record what the verdict has to know about it."""
        injector = self.injectors[fault]
        degraded = may_be_healthy and any(
            state.get("degraded") for states in self.statuses() for state in states.values()
        )
        owners = [
            account.owner
            for account in self.accounts.all
            if any(fault.node in self.lab.seats[seat] for seat in (account.seat, *account.former_seats))
        ]
        self.needs_scrub |= fault.kind in schedule.NEED_SCRUB
        began = time.time()
        try:
            injector.inject()
        finally:
            self.note(
                "fault",
                f"{fault} {injector.details.pop('text', '')}",
                kind=fault.kind,
                node=fault.node,
                time=began,
                done=time.time(),
                degraded=degraded,
                owners=owners,
                **injector.details,
            )
            injector.details.clear()

    def play(self, steps: list[schedule.Step]) -> None:
        """One round."""
        for step in steps:
            if step.action == "inject":
                self.injectors[step.fault].prepare()
        for step in steps:
            time.sleep(step.after_seconds)
            if step.action == "inject":
                self.inject(step.fault, may_be_healthy=step is steps[0] or steps[0].fault.kind in UNRELATED)
            else:
                self.injectors[step.fault].heal()
                self.note("healed", f"{step.fault} {self.injectors.pop(step.fault).details.get('text', '')}")

    def switch_home(self) -> None:
        """Play a planned switch if the smaller of two sites is active."""
        if self.sites and self.sites.active() is not self.sites.home:
            self.play_site_round(self.sites, next(schedule.deal_site_rounds(self.seed, ["site-switch"])))

    def play_ordinary_round(self, steps: list[schedule.Step], upcoming: list[schedule.Step]) -> None:
        """One round of node faults, and the recovery."""
        self.switch_home()
        if self.needs_failback(steps):
            self.fail_back_between_rounds()
        new = {step.fault for step in steps + upcoming if step.fault.kind in NODE_INJECTORS} - set(self.injectors)
        for fault in new:
            self.injectors[fault] = NODE_INJECTORS[fault.kind](fault, self.lab, self.accounts)
            self.injectors[fault].prepare_early()
        # A snapshot holds up writes, which may have degraded the store.
        if any(fault.kind == "rollback" for fault in new):
            self.recover()
        injectors = [self.injectors[step.fault] for step in steps if step.action == "inject"]
        self.play(steps)
        self.recover()
        self.count_moves()
        for injector in injectors:
            with self.noting_problems():
                injector.verify()

    def play_site_round(self, sites: Sites, steps: list[schedule.Step]) -> None:
        """One site fault and the recovery, while a probe measures what clients get at each site."""
        fault = steps[0].fault
        if SITE_INJECTORS[fault.kind].needs_home:
            self.switch_home()
        began = time.time()
        injector = self.injectors[fault] = SITE_INJECTORS[fault.kind](fault, self.lab, self.accounts, sites)
        self.accounts.start(self.accounts.probe, "probe", PROBE_FILE, plan=injector.probe_plan())
        try:
            self.play(steps)
            self.recover()
            recovered = time.time()
            with self.noting_problems():
                wait_while(
                    lambda: site_rules.unreachable(self.results.attempts(), list(sites.by_name), recovered),
                    PROXY_SECONDS,
                )
        finally:
            Accounts.stop_user(self.accounts.probe)
        self.count_moves()
        attempts = [attempt for attempt in self.results.attempts() if attempt["begin"] >= began]
        closed = site_rules.closed_seconds(attempts)
        title = f"{fault} ({injector.old.name} was active)"
        parts = [f"mailboxes closed for {closed:.1f} s"]
        parts += [f"{name} {seconds:.1f} s" for name, seconds in injector.durations.items()]
        self.note("measured", f"{title}: {', '.join(parts)}", closed_seconds=closed, durations=injector.durations)
        for problem in injector.judge(attempts):
            self.note("problem", f"{title}: {problem}")

    def torture(self, seconds: float, each_kind: bool) -> None:
        """Play rounds for this long; with `each_kind`, also until each kind has been played as often as it is named."""
        deadline, due = time.monotonic() + seconds, collections.Counter(self.kinds if each_kind else ())
        nodes = {
            daemon: [node.name for node in self.lab.at_home(self.lab.having(unit))]
            for daemon, unit in schedule.ALL_UNITS.items()
        } | {"archiver": [node.name for node in archive.hosts(self.lab)]}
        nodes["lb"] = [name for name in nodes["haproxy"] if name not in nodes["replicator"]]
        time.sleep(WARM_UP_SECONDS if self.kinds else seconds)
        for steps, upcoming in itertools.pairwise(schedule.rounds(self.seed, self.kinds, nodes)):
            if self.sites and steps[0].fault.kind in SITE_INJECTORS:
                self.play_site_round(self.sites, steps)
            else:
                self.play_ordinary_round(steps, upcoming)
            due -= collections.Counter(step.fault.kind for step in steps if step.action == "inject")
            if time.monotonic() > deadline and not due:
                break

    def wait_for_new_users(self) -> None:
        """A user who was created in the last round has done nothing yet that the verdict could judge."""
        owners = {account.owner for account in self.accounts.all if not account.removed}
        wait_until(lambda: all(map(self.results.has_stored, owners)), self.recovery_seconds, "each user has mail")

    def read_views(self, account: Account) -> dict[str, Record]:
        """The client's view, and the files and the index of each copy. A removed account has only its files."""

        def read(node: Node, program: str, *arguments: str, stdin: str = "") -> Record:
            try:
                return json.loads(node.run(*node.program(program), *arguments, stdin=stdin))
            except LabError as error:
                return {"error": str(error).strip().splitlines()[-1]}

        names = self.sites.holders(account.seat) if self.sites else self.lab.seats[account.seat]
        holders = [self.lab.nodes[name] for name in names + self.lab.further.get(account.seat, [])]
        # Files first: Dovecot may rebuild an index that it finds damaged, and so hide the damage.
        files = {
            f"files on {node.name}": read(node, "read_copy", "files", f"/srv/mail/{account.mailbox}")
            for node in holders
        }
        if account.removed:
            return files
        clients = {"client": self.accounts.settings(account)}
        if self.sites:
            first, second = sorted(self.sites.by_name.values(), key=lambda site: "active" not in site.modes())
            clients = {
                "client": self.accounts.settings(account, vips=first.addresses),
                f"client at {second.name}": self.accounts.settings(account, vips=second.addresses),
            }
        return {
            **{name: read(self.lab.outside, "read_client", stdin=settings) for name, settings in clients.items()},
            **files,
            **{f"index on {node.name}": read(node, "read_copy", "index", account.address) for node in holders},
        }

    def settle_and_read(self) -> None:
        """Stop the users and save the final views. A replay of the queue journal or a failback may still be under way,
        so views that fail are read again until they stop changing."""
        with self.noting_problems():
            in_parallel(Accounts.stop_user, self.accounts.all)
        previous = None
        for attempt in range(VERDICT_ATTEMPTS):
            with self.noting_problems():
                self.accounts.drain_queues(self.recovery_seconds)
                self.wait_for_redundancy()
            views = dict(
                zip(
                    [account.owner for account in self.accounts.all],
                    in_parallel(self.read_views, self.accounts.all),
                    strict=True,
                )
            )
            self.results.save_views(views)
            checks = verdict.judge(self.results.history(), views, self.results.events())
            may_pass = any(check.findings for check in checks if check.name.split(": ")[-1] not in verdict.RUN_CHECKS)
            if not may_pass or checks[0].findings or (views == previous and attempt > 1):
                return
            previous = views
            self.note("rereading", "the views differ from the model")
            time.sleep(REREAD_SECONDS)
            # A backlog of replays is a failure of its own, and is reported so that it is not mistaken for a loss.
            if attempt == 1:
                with self.noting_problems():
                    self.lab.wait_for_replays(self.recovery_seconds)

    def judge_archive(self) -> None:
        """Compare the archive, if there is one, with what the senders were told."""
        for node in archive.hosts(self.lab):
            with self.noting_problems():
                copies = archive.read(self.lab, node, self.recovery_seconds)
                self.note_verdict(*archive.judge(self.results.history(), copies, Exceptions(self.results.events())))

    def note_verdict(self, summary: str, problems: list[str]) -> None:
        """Of an optional feature."""
        self.note("measured", summary)
        for problem in problems:
            self.note("problem", problem)

    def restore_site(self) -> None:
        """Lose all mail and restore it. The verdict then judges the restored mailboxes."""
        before = self.results.views()
        for step in site_restore.lose_and_restore(self.lab, self.accounts, self.recovery_seconds):
            self.note("restore", step)
        self.settle_and_read()
        for change in site_restore.changes(before, self.results.views()):
            self.note("problem", change)

    def clean_up(self, keep_disks: bool) -> None:
        """Leave the lab as `make lab` made it."""
        for injector in self.injectors.values():
            injector.abort()
        if self.import_under_way:
            self.import_under_way.stop()
        if hasattr(self, "accounts"):
            with self.noting_problems():
                in_parallel(Accounts.stop_user, self.accounts.all)
        with self.noting_problems():
            self.heal_everything()
            if self.sites:
                with self.noting_problems():
                    self.sites.return_home()
            in_parallel(self.lab.save_log, self.lab.mailservers)
            cleanup.remove_accounts(self.lab)
        with self.noting_problems():
            if not keep_disks:
                in_parallel(lambda node: disks.script(node, "detach"), self.lab.mailservers)
            self.wait_for_redundancy()
            self.fail_back()
            # The tests that follow expect a fully redundant cluster; a series of runs checks that at its end.
            if not keep_disks:
                wait_until(
                    lambda: self.lab.playbook("check-health").wait() == 0,
                    self.recovery_seconds,
                    f"check-health.yml passes; see {self.lab.output}/playbooks.log",
                )

    def execute(self, seconds: float, each_kind: bool, keep_disks: bool) -> None:
        """The whole run."""
        try:
            with self.noting_problems():
                self.set_up()
                try:
                    with relays.in_use(self.kinds):
                        self.torture(seconds, each_kind)
                    self.wait_for_new_users()
                except LabError as error:
                    self.note("problem", str(error))
                    for injector in self.injectors.values():
                        injector.abort()
                    self.heal_everything()
                    self.recover()
                    self.count_moves()
                # Otherwise a hold-down might end while the final views are read.
                self.fail_back_between_rounds()
                if self.import_under_way:
                    with self.noting_problems():
                        self.note_verdict(*self.import_under_way.judge())
                self.settle_and_read()
                self.judge_archive()
                if self.restore:
                    self.restore_site()
        finally:
            self.note("cleaning", "up")
            self.clean_up(keep_disks)
            if self.sites:
                self.sites.stop_sampling()
