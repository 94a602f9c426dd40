# SPDX-License-Identifier: GPL-3.0-or-later
"""What the servers say about themselves, as metrics. Pure."""

from __future__ import annotations

import typing as t

from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._release.model import server_version
from .engine import SERVICE, TIER, label
from .metrics import Sample

Samples = t.Iterator[Sample]
# The label of an image that we build, where no variable tells its version.
VERSION = "novacorrente.version"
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
    # pylint: disable-next=stop-iteration-return
    own = next(member for member in status["members"] if member.get("self"))
    yield Sample("mongodb_member_state", own["state"])
    yield Sample("mongodb_primary_known", primary is not None)
    if primary and own["state"] in (1, 2):
        delay = next((member.get("secondaryDelaySecs", 0) for member in config["members"] if member["_id"] == own["_id"]), 0)
        yield Sample("mongodb_replication_lag_seconds", max(0, (primary["optimeDate"] - own["optimeDate"]).total_seconds() - delay))


def redis(exported: t.Iterable[Sample]) -> Samples:
    """From redis_exporter. Series with labels are left out: it has some for each command and database."""
    keys = 0.0
    for name, value, labels in exported:
        if name == "redis_db_keys":
            keys += value
        elif name == "redis_instance_info":
            yield Sample("redis_master", labels["role"] == "master")
        elif name == "redis_master_link_up" or not labels:
            yield Sample(name, value)
    yield Sample("redis_keys", keys)


def neo4j(answer: Json) -> Samples:
    """From the answer to the statements of NEO4J."""
    if answer["errors"]:
        raise ValueError(f"Neo4j answers {answer['errors'][0]['code']}")
    for name, result in zip(NEO4J, answer["results"], strict=True):
        yield Sample(name, result["data"][0]["row"][0])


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


def member(inspected: Json, stats: Json) -> Samples:
    """All metrics of a tier's container, with their labels."""
    config, name = inspected["Config"], inspected["Name"].lstrip("/")
    version = label(inspected, VERSION) or server_version(config.get("Env") or ())
    info = Sample("platform_container_info", 1, {"image": config["Image"], "version": version})
    for sample in (*container(inspected, stats), info):
        yield sample.labelled(tier=label(inspected, TIER), service=label(inspected, SERVICE), container=name)
