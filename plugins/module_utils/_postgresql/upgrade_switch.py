# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a major upgrade during which queries wait. It runs on the primary's host.

The members' steps are in upgrade_steps.py of the role postgresql. Replicas run until the decision, and get their steps
and the new catalogs by SQL, so hosts need no login to each other.

Private to this collection.
"""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import secrets
import subprocess
import time
import typing as t

from .._base import docker
from .._base.parallel import together
from . import poolers
from .cluster import Cluster, ClusterError, Json, Session, wait_until
from .upgrade_databases import connected

STEPS = "python3 -B /etc/platform/upgrade_steps.py"
# Below the server's volume.
ARCHIVE = "upgrade/catalogs.tar.zst"
BLOCK = 2 * 2**20
ATTEMPTS = 3
# Seconds after which a replica may have taken over, and after which nobody is awaited any longer.
RESTART_TIMEOUT, START_TIMEOUT = 15.0, 90.0
# The catalogs have the verifiers of all passwords.
UNLOGGED = """
SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1;
SET log_min_duration_sample = -1; SET log_transaction_sample_rate = 0; SET pg_stat_statements.track_utility = off
"""
MAJOR = "SELECT current_setting('server_version_num')::int / 10000"
CONFIRMING = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state IN ('sync', 'quorum')"


class Step:
    """A step in the server's container on this host. It notices the end of this process by the end of its input."""

    def __init__(self, container: str, *words: object) -> None:
        command = ["exec", "--interactive", container, *STEPS.split(), *map(str, words)]
        pipe = subprocess.PIPE
        self.process = docker.start(*command, stdin=pipe, stdout=pipe, stderr=pipe, bufsize=0, start_new_session=True)

    def tell(self, word: str) -> None:
        # The next answer says why it has ended.
        with contextlib.suppress(BrokenPipeError):
            t.cast(t.IO[bytes], self.process.stdin).write(f"{word}\n".encode())

    def answer(self) -> Json:
        """The next one, or an empty one at the end. Raises ClusterError."""
        line = t.cast(t.IO[bytes], self.process.stdout).readline()
        if not line.startswith(b"{"):
            said = (line + self.process.communicate()[1]).decode(errors="replace")
            if self.process.returncode:
                raise ClusterError(said[-1000:] or "the server's container has stopped")
            return {}
        found: Json = json.loads(line)
        if "error" in found:
            raise ClusterError(found["error"])
        return found

    def close(self) -> None:
        if self.process.returncode is None:
            self.process.communicate()


def run_step(container: str, *words: object) -> Json:
    with contextlib.closing(Step(container, *words)) as step:
        return step.answer()


def run_on_replica(session: Session, step: str) -> None:
    session.rows("COPY (SELECT WHERE false) TO PROGRAM %s", [f"{STEPS} {step}"])


def write_checkpoint(session: Session, position: str) -> None:
    """Afterwards the replica's files on disk have all that the primary's have."""
    wait_until(lambda: session.value("SELECT pg_last_wal_replay_lsn() > %s", [position]), session.timeout, 0.05)
    session.rows("CHECKPOINT")
    if not session.value("SELECT checkpoint_lsn = %s FROM pg_control_checkpoint()", [position]):
        raise ClusterError(f"it has not reached the primary's last checkpoint, {position}")


def send_catalogs(session: Session, archive: str, attempt: str) -> None:
    append = f"mkdir -p /data/upgrade && base64 --decode >>/data/{ARCHIVE}"
    with open(archive, "rb") as stream:
        for block in iter(lambda: stream.read(BLOCK), b""):
            session.rows("COPY (SELECT %s) TO PROGRAM %s", [base64.b64encode(block).decode(), append])
    run_on_replica(session, f"receive {attempt}")


def announce_decision(session: Session) -> None:
    """A replica that restarts does not answer, and one that is lost reads the decision when it starts."""
    session.timeout = 2
    with contextlib.suppress(ClusterError):
        run_on_replica(session, "conclude")


class Switch:
    """``volume`` is the server's on this host. ``seconds`` tells when each part of the pause ended."""

    def __init__(self, cluster: Cluster, primary: str, container: str, volume: str) -> None:
        self.cluster, self.primary, self.container, self.volume = cluster, primary, container, volume
        self.attempt = secrets.token_hex(8)
        self.replicas: dict[str, Session] = {}
        self.seconds: dict[str, float] = {}
        self.began = 0.0

    def reached(self, part: str) -> None:
        self.seconds[part] = round(time.monotonic() - self.began, 1)

    def on_replicas(self, work: t.Callable[..., object], *arguments: str) -> None:
        def on_one(name: str) -> None:
            try:
                work(self.replicas[name], *arguments)
            except (ClusterError, OSError) as exc:
                raise ClusterError(f"the replica {name} failed (see its server's log): {exc}") from exc

        together({name: functools.partial(on_one, name) for name in self.replicas})

    def run(self, major: int, pause_timeout: float, timeout: int) -> None:
        """Raises ClusterError, which says which version runs."""
        with contextlib.ExitStack() as stack:
            try:
                self.prepare(stack, major, timeout)
                step = stack.enter_context(contextlib.closing(Step(self.container, "convert", self.attempt, timeout)))
                step.answer()
                self.hold_queries(stack, pause_timeout)
            except ClusterError as exc:
                stack.close()
                run_step(self.container, "conclude")
                raise ClusterError(f"Nothing was changed: {exc}") from exc
            cause = "a member has restarted, or the primary has lost its leader lock"
            try:
                self.convert(step)
            except ClusterError as exc:
                cause = str(exc)
                step.close()
            self.on_replicas(announce_decision)
            step.close()
            running = self.wait_for_writes()
        self.reached("resumed")
        if running != major:
            raise ClusterError(f"The upgrade was rolled back, and PostgreSQL {running} runs with all data: {cause}")

    def prepare(self, stack: contextlib.ExitStack, major: int, timeout: int) -> None:
        run_step(self.container, "prepare", major)
        for name in self.cluster.members:
            if name != self.primary:
                self.replicas[name] = stack.enter_context(connected(self.cluster, name))
        self.on_replicas(Session.rows, UNLOGGED)
        self.on_replicas(run_on_replica, "conclude")
        # Little is left to write during the pause then.
        with connected(self.cluster, self.primary) as session:
            session.rows("CHECKPOINT")
            self.on_replicas(Session.rows, "CHECKPOINT")
            session.rows("CHECKPOINT")
        for session in self.replicas.values():
            session.timeout = timeout

    def hold_queries(self, stack: contextlib.ExitStack, timeout: float) -> None:
        for attempt in range(1, ATTEMPTS + 1):
            try:
                self.began = stack.enter_context(poolers.paused(self.cluster, self.cluster.members, timeout))
                return
            except poolers.Busy as exc:
                if attempt == ATTEMPTS:
                    raise ClusterError(f"{exc}, {ATTEMPTS} times. Find them in pg_stat_activity") from exc
                time.sleep(timeout)

    def convert(self, step: Step) -> None:
        step.tell("stop")
        checkpoint = step.answer()["checkpoint"]
        self.reached("stopped")
        self.on_replicas(write_checkpoint, checkpoint)
        step.answer()
        self.reached("converted")
        self.on_replicas(send_catalogs, f"{self.volume}/{ARCHIVE}", self.attempt)
        self.reached("sent")
        step.tell("commit")
        step.answer()
        self.reached("decided")

    def has_replica(self, primary: Session) -> bool:
        if primary.value(CONFIRMING):
            return True
        # A replica that came too early would try again after five seconds, or at a reload.
        for name in self.replicas:
            with contextlib.suppress(ClusterError), self.cluster.server(name) as session:
                session.rows("SELECT pg_reload_conf() WHERE NOT EXISTS (SELECT FROM pg_stat_wal_receiver)")
        return False

    def wait_for_writes(self) -> int:
        """Returns the major version that the primary has started with."""
        leader = wait_until(lambda: self.cluster.leader_among([self.primary], 2), RESTART_TIMEOUT, 0.1)
        leader = leader or wait_until(lambda: self.cluster.leader_among(self.cluster.members, 2), START_TIMEOUT)
        if not leader:
            raise ClusterError("No member has returned as the primary. Check status.yml, and run the upgrade again")
        self.reached("started")
        with self.cluster.server(leader) as session:
            if self.replicas:
                wait_until(lambda: self.has_replica(session), START_TIMEOUT, 0.15)
            major = int(session.value(MAJOR))
        for name in self.cluster.members:
            with contextlib.suppress(ClusterError):
                self.cluster.call(name, "router", "POST", f"/primary/{leader}", timeout=2)
        return major
