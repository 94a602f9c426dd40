# SPDX-License-Identifier: GPL-3.0-or-later
"""What the servers say about themselves, as metrics. Pure."""

from __future__ import annotations

import re
import typing as t

from .files import Json
from .metrics import Sample

Samples = t.Iterator[Sample]
# The names are those of redis_exporter.
REDIS = {
    "uptime_in_seconds": "redis_uptime_in_seconds",
    "connected_clients": "redis_connected_clients",
    "blocked_clients": "redis_blocked_clients",
    "used_memory": "redis_memory_used_bytes",
    "maxmemory": "redis_memory_max_bytes",
    "total_commands_processed": "redis_commands_processed_total",
    "rejected_connections": "redis_rejected_connections_total",
    "keyspace_hits": "redis_keyspace_hits_total",
    "keyspace_misses": "redis_keyspace_misses_total",
    "evicted_keys": "redis_evicted_keys_total",
    "connected_slaves": "redis_connected_slaves",
}
# Neo4j Community has no metrics of its own. The counts come from its count store, and read no data.
NEO4J = {
    "neo4j_nodes": "MATCH (n) RETURN count(n)",
    "neo4j_relationships": "MATCH ()-[r]->() RETURN count(r)",
    "neo4j_transactions": "SHOW TRANSACTIONS YIELD transactionId RETURN count(*)",
    "neo4j_heap_used_bytes": "CALL dbms.queryJmx('java.lang:type=Memory') YIELD attributes RETURN attributes.HeapMemoryUsage.value.properties.used",
    "neo4j_heap_max_bytes": "CALL dbms.queryJmx('java.lang:type=Memory') YIELD attributes RETURN attributes.HeapMemoryUsage.value.properties.max",
}


def mongodb_server(status: Json) -> Samples:
    """From serverStatus."""
    connections, cache = status["connections"], status["wiredTiger"]["cache"]
    yield Sample("mongodb_uptime_seconds", status["uptime"])
    yield Sample("mongodb_connections", connections["current"])
    yield Sample("mongodb_connections_limit", connections["current"] + connections["available"])
    yield Sample("mongodb_cache_bytes", cache["bytes currently in the cache"])
    yield Sample("mongodb_cache_max_bytes", cache["maximum bytes configured"])
    yield Sample("mongodb_queued_operations", status["globalLock"]["currentQueue"]["total"])
    for kind in ("insert", "query", "update", "delete", "getmore", "command"):
        yield Sample("mongodb_operations_total", status["opcounters"][kind], {"type": kind})
    for kind in ("reads", "writes", "commands"):
        yield Sample("mongodb_latency_seconds_total", status["opLatencies"][kind]["latency"] / 1e6, {"type": kind})
        yield Sample("mongodb_latency_operations_total", status["opLatencies"][kind]["ops"], {"type": kind})


def mongodb_replication(status: Json, config: Json) -> Samples:
    """From replSetGetStatus and replSetGetConfig. The delay that a member is meant to have is no lag."""
    primary = next((member for member in status["members"] if member["state"] == 1), None)
    own = next(member for member in status["members"] if member.get("self"))
    yield Sample("mongodb_member_state", own["state"])
    yield Sample("mongodb_primary_known", primary is not None)
    if primary and own["state"] in (1, 2):
        delay = next((member.get("secondaryDelaySecs", 0) for member in config["members"] if member["_id"] == own["_id"]), 0)
        yield Sample("mongodb_replication_lag_seconds", max(0, (primary["optimeDate"] - own["optimeDate"]).total_seconds() - delay))


def redis(info: Json) -> Samples:
    yield from (Sample(name, info[field]) for field, name in REDIS.items() if field in info)
    yield Sample("redis_master", info["role"] == "master")
    yield Sample("redis_keys", sum(value["keys"] for field, value in info.items() if re.fullmatch(r"db\d+", field)))
    if "master_link_status" in info:
        yield Sample("redis_master_link_up", info["master_link_status"] == "up")


def neo4j(answer: Json) -> Samples:
    """From the answer to the statements of NEO4J."""
    if answer["errors"]:
        raise ValueError(f"Neo4j answers {answer['errors'][0]['code']}")
    for name, result in zip(NEO4J, answer["results"], strict=True):
        yield Sample(name, result["data"][0]["row"][0])


def nginx(text: str) -> Samples:
    """From stub_status. The names are those of nginx-prometheus-exporter."""
    names = [*(f"connections_{state}" for state in ("active", "accepted", "handled")), "http_requests_total"]
    names += [f"connections_{state}" for state in ("reading", "writing", "waiting")]
    for name, number in zip(names, re.findall(r"\d+", text), strict=True):
        yield Sample(f"nginx_{name}", int(number))


def container(inspected: Json, stats: Json) -> Samples:
    """Memory is without the page cache that the kernel can drop, in cgroup v2 or v1. A container that does not run has no stats."""
    yield Sample("platform_container_running", inspected["State"]["Status"] == "running")
    yield Sample("platform_container_restarts_total", inspected["RestartCount"])
    if limit := inspected["HostConfig"]["Memory"]:
        yield Sample("platform_container_memory_limit_bytes", limit)
    if memory := stats.get("memory_stats"):
        parts = memory.get("stats", {})
        yield Sample("platform_container_memory_bytes", max(0, memory.get("usage", 0) - parts.get("total_inactive_file", parts.get("inactive_file", 0))))
        yield Sample("platform_container_cpu_seconds_total", stats["cpu_stats"]["cpu_usage"]["total_usage"] / 1e9)
