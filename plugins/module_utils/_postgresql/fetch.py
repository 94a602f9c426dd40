# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks each member of a PostgreSQL cluster: the server, Patroni, etcd and the router, all at the same time. It only reads.

Private to this collection.
"""

from __future__ import annotations

import functools
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import Cluster, ClusterError, Json
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.gate import Etcd, Member, Patroni, Router, Server, Standby

STATE = """
SELECT NOT pg_is_in_recovery() AS primary,
       split_part(current_setting('server_version'), ' ', 1) AS version,
       extract(epoch FROM pg_postmaster_start_time())::float8 AS started,
       (SELECT system_identifier::text FROM pg_control_system()) AS system,
       CASE WHEN pg_is_in_recovery() THEN coalesce((SELECT received_tli FROM pg_stat_wal_receiver), 0)
            ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline,
       (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0')::int8 AS position,
       current_setting('synchronous_standby_names') <> '' AS waits,
       ARRAY(SELECT slot_name::text FROM pg_replication_slots WHERE wal_status = 'lost') AS lost_slots
"""
STANDBYS = "SELECT application_name AS name, state, sync_state IN ('sync', 'quorum') AS synchronous FROM pg_stat_replication"


def server(cluster: Cluster, name: str) -> Server:
    with cluster.server(name) as session:
        state = {key: tuple(value) if isinstance(value, list) else value for key, value in session.rows(STATE)[0].items()}
        standbys = {row["name"]: Standby(row["state"], row["synchronous"]) for row in session.rows(STANDBYS)}
    return Server(standbys=standbys, **t.cast(Json, state))


def document(answer: tuple[int, t.Any], key: str) -> Json:
    """An answer with that key, whatever its status."""
    status, body = answer
    if not isinstance(body, dict) or key not in body:
        raise ClusterError(f"status {status}: {str(body)[:200]}")
    return body


def patroni(cluster: Cluster, name: str) -> Patroni:
    own = document(cluster.request(name, "patroni", "GET", "/patroni"), "state")
    try:
        members = document(cluster.request(name, "patroni", "GET", "/cluster"), "members")["members"]
    except ClusterError:
        # It cannot read etcd, which has its own findings.
        members = []
    leader = next((each["name"] for each in members if each["role"] == "leader"), "")
    # It cannot query a server that does not accept connections yet.
    state = "starting" if own["state"] == "unknown" else own["state"]
    listed, pending = tuple(each["name"] for each in members), tuple(sorted(own.get("pending_restart_reason", ())))
    paused, version = bool(own.get("pause")), own["patroni"]["version"]
    return Patroni(state=state, paused=paused, leader=leader, listed=listed, pending=pending, version=version)


def etcd(cluster: Cluster, name: str) -> Etcd:
    answer = cluster.request(name, "etcd", "POST", "/v3/maintenance/status", {})
    if isinstance(answer[1], dict) and answer[1].get("empty"):
        raise ClusterError("it has no data, and has not joined the others", refused=True)
    status = document(answer, "header")
    members = [] if status.get("isLearner") else document(cluster.request(name, "etcd", "POST", "/v3/cluster/member/list", {}), "members")["members"]
    return Etcd(
        cluster=status["header"]["cluster_id"],
        has_leader=bool(int(status.get("leader", 0))),
        voters=tuple(each["name"] for each in members if each.get("name") and not each.get("isLearner")),
        alarms=tuple(error for error in status.get("errors", ()) if "alarm" in error),
    )


def router(cluster: Cluster, name: str) -> Router:
    found = document(cluster.request(name, "router", "GET", "/ready"), "primary")
    return Router(primary=found["primary"], poolers=found["poolers"])


PARTS: dict[t.Any, t.Callable[[Cluster, str], t.Any]] = {Server: server, Patroni: patroni, Etcd: etcd, Router: router}


def fetch(cluster: Cluster) -> list[Member]:
    def ask(kind: t.Any, name: str) -> t.Any:
        try:
            return PARTS[kind](cluster, name)
        except ClusterError as exc:
            return kind(error=str(exc), refused=exc.refused)

    found = together({(name, kind): functools.partial(ask, kind, name) for name in cluster.members for kind in PARTS})
    return [Member(name, *(found[name, kind] for kind in PARTS)) for name in cluster.members]
