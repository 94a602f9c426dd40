# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drains a member of PostgreSQL, with a switchover if it is the primary."""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import socket
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import etcd, fetch, gate, poolers
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import Cluster, ClusterError, Session, wait_until

# The applications' proxies check a member every two seconds.
NOTICE = 2.5
ATTEMPTS = 3
ROUTER_TIMEOUT = 15.0
# Less than the minute after which a pooler resumes by itself.
PROMOTION_TIMEOUT = 35.0
CHECKPOINT_TIMEOUT = 900.0


def tell_router(cluster: Cluster, name: str, path: str) -> bool:
    """Whether it changed anything. A router that does not answer has no clients, or finds the primary by its own checks."""
    with contextlib.suppress(ClusterError):
        return bool(cluster.call(name, "router", "POST", path, timeout=2)["changed"])
    return False


def divert_clients(cluster: Cluster, name: str, force: bool) -> None:
    """Sends new connections to other members. A router that only stalls keeps its clients, so it has to answer."""
    try:
        cluster.call(name, "router", "POST", "/drain", timeout=ROUTER_TIMEOUT)
    except ClusterError as exc:
        if isinstance(exc.__cause__, socket.timeout) and not force:
            raise ClusterError(f"its router did not answer within {ROUTER_TIMEOUT:g} s. Check the host's load") from exc
    else:
        time.sleep(NOTICE)


def is_silent_primary(snapshot: gate.Snapshot, name: str) -> bool:
    """Whether the member holds the leader lock, and its server listens but has not answered."""
    server = next(member.server for member in snapshot if member.name == name)
    return bool(server.error) and not server.refused and any(member.patroni.leader == name for member in snapshot)


def fetch_for(cluster: Cluster, name: str) -> gate.Snapshot:
    """A primary that stalls during one check must not be taken for a replica, which stops without a switchover."""
    for _attempt in range(ATTEMPTS):
        snapshot = fetch.fetch(cluster)
        if not is_silent_primary(snapshot, name):
            break
    return snapshot


def promoted(replicas: t.Mapping[str, Session]) -> str:
    for name, session in replicas.items():
        with contextlib.suppress(ClusterError):
            if not session.value("SELECT pg_is_in_recovery()"):
                return name
    return ""


def switch_over(cluster: Cluster, snapshot: gate.Snapshot, old: str, pause_timeout: float, force: bool) -> tuple[str, float]:
    """Returns the new primary, and the seconds for which queries were held. Raises ClusterError.

    The replicas elect it. Patroni would promote a named candidate without comparing its log with that of the others,
    and these would sleep for two seconds before they follow it and confirm its commits.
    """
    others = [member.name for member in snapshot if member.name != old and not member.server.error]
    reachable = [member.name for member in snapshot if not member.router.error]
    # The shutdown has little left to write then.
    with cluster.server(old, timeout=CHECKPOINT_TIMEOUT) as session:
        session.rows("CHECKPOINT")
    with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.ExitStack() as stack:
        replicas = {name: stack.enter_context(cluster.server(name)) for name in others}
        with poolers.paused(cluster, reachable, pause_timeout, force) as began:
            # Patroni answers once the lock has moved, which can be before the promotion or a second after it.
            asked = pool.submit(cluster.call, old, "patroni", "POST", "/switchover", {"leader": old}, PROMOTION_TIMEOUT)
            wait_until(lambda: promoted(replicas) or (asked.done() and asked.exception()), PROMOTION_TIMEOUT, 0.02)
            new = promoted(replicas)
            if new:
                together({name: functools.partial(tell_router, cluster, name, f"/primary/{new}") for name in reachable})
        held = time.monotonic() - began
        problem = asked.exception()
    # The new primary's Patroni has the last word: the old one gives up waiting early.
    new = wait_until(lambda: cluster.leader_among(others), PROMOTION_TIMEOUT)
    if not new:
        raise ClusterError(f"no replica has become the primary: {problem or 'Patroni gave no reason'}")
    return new, held


def drain(cluster: Cluster, params: t.Mapping[str, t.Any], check_mode: bool) -> dict[str, t.Any]:
    name, snapshot = params["member"], fetch_for(cluster, params["member"])
    leads = name in [member.name for member in gate.primaries(snapshot)]
    successor = next((member.name for member in gate.candidates(snapshot)), "") if leads else ""
    result: dict[str, t.Any] = {"changed": True, "successor": successor}
    # A dry run comes before the rollout has brought other members back.
    if check_mode:
        return result
    if leads and not successor and not params["force"]:
        raise ClusterError("no replica is in sync, so none can replace the primary")
    if is_silent_primary(snapshot, name) and not params["force"]:
        raise ClusterError("it holds the leader lock, but its server does not answer. Check its log and its load")
    divert_clients(cluster, name, params["force"])
    for attempt in range(1, ATTEMPTS + 1) if successor else ():
        force = params["force"] and attempt == ATTEMPTS
        try:
            elected, held = switch_over(cluster, snapshot, name, params["pause_timeout"], force)
        except poolers.Busy as exc:
            if attempt == ATTEMPTS:
                raise ClusterError(f"{exc}, {ATTEMPTS} times. It is still the primary. Find them in pg_stat_activity, or abort them by force") from exc
            time.sleep(params["pause_timeout"])
        else:
            result.update(successor=elected, paused_seconds=round(held, 2))
            break
    result["connections_left"] = poolers.close_clients(cluster, name, params["drain_timeout"])
    if params["root"]:
        primary = result["successor"] or next((member.name for member in gate.primaries(snapshot)), "")
        etcd.move_patroni(cluster, snapshot, name, primary, params["root"])
    return result
