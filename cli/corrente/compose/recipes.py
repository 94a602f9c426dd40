# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known of common servers, and which services may have two containers at once. Pure."""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.singleton import SCHEDULERS
from corrente.compose import builds
from corrente.compose.model import Service, Stack, Target


class Recipe(t.NamedTuple):
    """``ports`` speak no HTTP, or lead to the data. With ``declares`` its image has a VOLUME for them."""

    images: str
    ports: tuple[int, ...]
    memory_mib: int = 0
    declares: bool = False
    # The directory of its data, unless it ``declares`` that.
    data: str = ""


# examples/ has the first two, which are tested.
RABBITMQ = Recipe("rabbitmq", (5672,), 512, declares=True)
RECIPES = (
    RABBITMQ,
    Recipe("mariadb", (3306,), 512, declares=True),
    Recipe("mysql(-server)?|percona(-server)?", (3306,), 1024, declares=True),
    Recipe(r"(\w+-)?postgres(ql)?|postgis|pgvect(or|o-rs)|timescaledb(-ha)?|paradedb", (5432,), 512, declares=True),
    Recipe(r"([\w-]+-)?mongo(db)?(-community-server)?", (27017,), 1024, declares=True),
    Recipe("redis(-stack(-server)?|mod)?|valkey|keydb|dragonfly", (6379,), data="/data"),
    Recipe("neo4j", (7687, 7474), 1024, declares=True),
    Recipe("minio", (9000,), 512, data="/data"),
    Recipe("pgbouncer", (6432, 5432)),
    Recipe("memcached", (11211,)),
    Recipe("nats", (4222,), data="/data"),
    Recipe("(cp-)?kafka", (9092,), 2048, data="/var/lib/kafka/data"),
    Recipe("redpanda", (9092,), 2048, data="/var/lib/redpanda/data"),
    Recipe("zookeeper", (2181,), data="/data"),
    Recipe("cp-zookeeper", (2181,), data="/var/lib/zookeeper/data"),
    Recipe("cassandra", (9042,), 2048, declares=True),
    Recipe("azure-sql-edge|mssql", (1433,), 2048, data="/var/opt/mssql"),
    Recipe("clickhouse(-server)?", (8123, 9000), 2048, declares=True),
    Recipe("elasticsearch", (9200,), 2048, data="/usr/share/elasticsearch/data"),
    Recipe("opensearch", (9200,), 2048, data="/usr/share/opensearch/data"),
)


def recipe_of(service: Service) -> Recipe | None:
    found = [each for each in RECIPES if re.fullmatch(each.images, service.product)]
    return found[0] if found and not service.is_client and not service.entry.get("once") else None


def apply(service: Service, _stack: Stack, _target: Target) -> None:
    entry, recipe = service.entry, recipe_of(service)
    if recipe and recipe.memory_mib:
        entry.setdefault("memory_mib", recipe.memory_mib)
    if recipe is RABBITMQ:
        limit = f"vm_memory_high_watermark.absolute = {entry['memory_mib'] * 5 // 8}MiB\n"
        service.put("files", "/etc/rabbitmq/conf.d/05-memory.conf", limit)
    if recipe and recipe.data and "volumes" not in entry:
        service.put("volumes", "data", recipe.data)


def is_for_visitors(service: Service) -> bool:
    """Returns whether it has a route, is about to get one, or is behind a web server that has one."""
    is_published = any(each.number == service.entry.get("port") for each in service.published)
    callers = [caller for caller, _call in service.called if builds.PROXIES.fullmatch(caller.product)]
    is_routed = any(each.sites or "routes" in each.entry for each in (service, *callers))
    return is_routed or (service.is_own and is_published)


def limit_containers(service: Service, stack: Stack, target: Target) -> None:
    """Compose ran one container. Only what serves visitors and writes to no volume gets a second for a release."""
    entry, recipe = service.entry, recipe_of(service)
    if entry.get("replicas", 1) > 1 and SCHEDULERS.search(builds.program_of(service)):
        entry["singleton"] = False
        service.note("Each of its replicas runs a scheduler, as under Compose, and so does each host.")
    if entry.get("once") or entry.get("replicas", 1) > 1:
        return
    volumes = entry.get("volumes", {})
    written = [name for name, each in volumes.items() if isinstance(each, str) or "read_only" not in each]
    written += builds.arguments(service, "VOLUME")
    others = [each for each in stack.apps if each is not service and "once" not in each.entry]
    is_shared = any(name in each.entry.get("volumes", ()) for each in others for name in written)
    # Beside a database, a volume holds plain files. They need no pause for a backup, but they need one host.
    has_data = written and not is_shared and (not service.used or target.host_count > 1)
    if has_data or (recipe and (written or recipe.declares)):
        entry["stateful"] = True
        service.remark("It is stateful: one container without failover. For backups, its host copies each volume.")
    elif not entry.keys() & {"port", "ports"}:
        entry["singleton"] = True
        service.remark("It has `singleton: true`, and runs on one host. Remove that if several may run at once.")
    elif written or not is_for_visitors(service) or SCHEDULERS.search(builds.program_of(service)):
        entry["strategy"] = "stop_first"
        service.remark("It has `strategy: stop_first`. If two may run at once, remove that for releases without a gap.")


def keep_directories(service: Service, stack: Stack, target: Target) -> None:
    """Compose ran on one host, where a named volume was one directory, and an anonymous one was the service's own."""
    entry = service.entry
    if entry.get("stateful"):
        return
    volumes = entry.get("volumes", {})
    for name, given in volumes.items():
        is_twice = any(name in other.entry.get("volumes", ()) for other in stack.apps if other is not service)
        if is_twice and name not in stack.volumes.values():
            volumes[name] = {**({"path": given} if isinstance(given, str) else given), "from": service.app}
    if target.host_count > 1 and (volumes or builds.arguments(service, "VOLUME") or "strategy" in entry):
        entry["hosts"] = target.one_host
        service.remark(f"It runs on one host, as under Compose: its group is {target.one_host}.")
