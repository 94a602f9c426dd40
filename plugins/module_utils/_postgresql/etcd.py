# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the primary's Patroni off the etcd of a member that is about to stop.

After SIGTERM, etcd 3.5 answers a request that is under way with the error "malformed header". Patroni 4.1 does not
retry that one: if it was renewing the leader lock, it stops the primary at once. It does retry a lost connection, at
another etcd, and stays there. Nothing else makes it change its etcd, so this one is killed and started again.

Private to this collection.
"""

from __future__ import annotations

import contextlib

from .._base import docker
from .._base.journal import Journal
from .._release.model import LABEL_PROJECT, LABEL_SERVICE, LABEL_TIER
from . import gate
from .cluster import Cluster, ClusterError, Json, wait_until

RECORD = "postgresql.etcd"
DOCKER_TIMEOUT = 60.0
# Less than Patroni's retry_timeout. If it has started with one member of etcd, a request may retry only that one.
LONGEST_STOP = 4.0
LOOP_TIMEOUT = 15.0


def status(cluster: Cluster, name: str) -> Json:
    return dict(cluster.call(name, "etcd", "POST", "/v3/maintenance/status", {}))


def hand_over(cluster: Cluster, name: str, successor: str) -> None:
    """If this fails, the others elect a leader, and Patroni waits for that."""
    with contextlib.suppress(ClusterError):
        own = status(cluster, name)
        if own.get("leader") == own["header"]["member_id"]:
            target = {"targetID": status(cluster, successor)["header"]["member_id"]}
            cluster.call(name, "etcd", "POST", "/v3/maintenance/transfer-leadership", target)


def last_read(cluster: Cluster, name: str) -> int:
    """The second in which a member's Patroni has last read etcd, by its own clock."""
    answer = cluster.request(name, "patroni", "GET", "/patroni")[1]
    return int(answer.get("dcs_last_seen", 0)) if isinstance(answer, dict) else 0


def interrupt(cluster: Cluster, container: str, primary: str) -> None:
    """Returns once the primary's Patroni has read etcd again."""

    def has_read() -> bool:
        return last_read(cluster, primary) > before

    try:
        docker.output("kill", container, timeout=DOCKER_TIMEOUT)
        before = wait_until(lambda: last_read(cluster, primary), LONGEST_STOP, 0.2) or 0
        wait_until(has_read, LONGEST_STOP, 0.2)
    finally:
        docker.output("start", container, timeout=DOCKER_TIMEOUT)
    wait_until(has_read, LOOP_TIMEOUT, 0.2)


def move_patroni(cluster: Cluster, snapshot: gate.Snapshot, name: str, primary: str, root: str) -> None:
    """Runs on the host of the member ``name``. Does nothing if the others have no majority. Raises ClusterError."""
    voting = [member.name for member in snapshot if member.name != name and gate.votes(member)]
    if primary in ("", name) or len(voting) <= len(gate.voters_of(snapshot)) // 2:
        return
    labels = [f"--filter=label={LABEL_TIER}=postgresql", f"--filter=label={LABEL_SERVICE}=etcd"]
    columns = f'--format={{{{.ID}}}} {{{{.Label "{LABEL_PROJECT}"}}}}'
    journal = Journal(root)
    try:
        running = docker.output("ps", "--filter=status=running", *labels, columns, timeout=DOCKER_TIMEOUT)
        for container, project in map(str.split, running.splitlines()):
            hand_over(cluster, name, voting[0])
            journal.begin(RECORD, "containers", "its etcd restarts for a drain", project=project)
            interrupt(cluster, container, primary)
            journal.end(RECORD)
    except docker.EngineError as exc:
        raise ClusterError(f"its etcd could not be restarted: {exc}") from exc
