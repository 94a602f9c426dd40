# SPDX-License-Identifier: GPL-3.0-or-later
"""What is known of common servers, and which services are stateful. Pure."""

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
    # A variable and a path that tell an image of another name.
    signs: tuple[str, str] = ("", "")
    # The directory of its data, unless it ``declares`` that.
    data: str = ""


# examples/ has the first two, which are tested.
MARIADB = Recipe("mariadb", (3306,), 512, True, ("(MYSQL|MARIADB)_.*PASSWORD.*", "/var/lib/mysql"))
RABBITMQ = Recipe("rabbitmq", (5672,), 512, True, ("RABBITMQ_DEFAULT_PASS", "/var/lib/rabbitmq"))
RABBITMQ_CONSOLE = 15672
RECIPES = (
    MARIADB,
    RABBITMQ,
    MARIADB._replace(images="mysql(-server)?|percona(-server)?", memory_mib=1024),
    Recipe(
        r"(\w+-)?postgres(ql)?|postgis|pgvect(or|o-rs)|timescaledb(-ha)?|paradedb",
        (5432,),
        512,
        True,
        ("POSTGRES_PASSWORD.*", "/var/lib/postgresql"),
    ),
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
SCHEDULER_NAMES = re.compile(r"(?i)(.*[_-]|celery)?(beat|scheduler|cron)([_-].*)?")


def has_signs(service: Service, recipe: Recipe) -> bool:
    """An image that has the application too publishes its port."""
    variable, path = recipe.signs
    has_variable = any(re.fullmatch(variable, name) for name in service.environment)
    has_path = f"'{path}" in str(service.entry.get("volumes")) and not service.depends_on
    return (
        has_variable
        and has_path
        and all(each.number in (*recipe.ports, RABBITMQ_CONSOLE) for each in service.published)
    )


def recipe_of(service: Service) -> Recipe | None:
    found = [each for each in RECIPES if re.fullmatch(each.images, service.product)]
    found += [each for each in RECIPES if has_signs(service, each)]
    return found[0] if found and not service.is_client and not service.entry.get("once") else None


def keeps_own_data(service: Service, stack: Stack) -> bool:
    """Another's image that uses no service has its database in its volume. A shared volume holds plain files."""
    own = {name for name, volume in service.entry.get("volumes", {}).items() if isinstance(volume, str)}
    if not own or "image" not in service.entry or service.used:
        return False
    for other in stack.apps:
        for name, volume in other.entry.get("volumes", {}).items():
            if isinstance(volume, dict) and volume.get("from") == service.app and not other.entry.get("once"):
                own.discard(name)
    return bool(own)


def is_scheduler(service: Service) -> bool:
    """Returns whether it is a scheduler of which Compose ran one container. Two would start each task twice."""
    is_known = SCHEDULERS.search(builds.program_of(service)) or SCHEDULER_NAMES.fullmatch(service.name)
    return bool(is_known) and service.entry.get("replicas", 1) == 1


def apply(service: Service, stack: Stack, _target: Target) -> None:
    entry, recipe = service.entry, recipe_of(service)
    if recipe and recipe.memory_mib:
        entry.setdefault("memory_mib", recipe.memory_mib)
    if recipe is RABBITMQ:
        limit = f"vm_memory_high_watermark.absolute = {entry['memory_mib'] * 5 // 8}MiB\n"
        service.put("files", "/etc/rabbitmq/conf.d/05-memory.conf", limit)
    if recipe and recipe.data and "volumes" not in entry:
        service.put("volumes", "data", recipe.data)
    is_stateful = (recipe.declares or "volumes" in entry) if recipe else keeps_own_data(service, stack)
    if entry.get("once"):
        return
    if is_stateful and entry.get("replicas", 1) == 1:
        entry["stateful"] = True
        service.remark("It is stateful: one container without failover, which stops for each new release.")
        service.remark("For backups, its host keeps a second copy of each volume that does not have `backup: false`.")
    elif is_scheduler(service):
        keep_single(service)
    elif any(isinstance(volume, str) for volume in entry.get("volumes", {}).values()):
        service.note("Two releases use a volume during a rollout. If it locks its files, add `stateful: true`.")
    elif "image" in entry and not service.is_own and any(service.app in other.used for other in stack.apps):
        cause = "Compose ran one container of it. Now two run during a rollout, and one on each host."
        service.note(f"{cause} If it keeps any state, add `stateful: true` and a volume.")


def keep_single(service: Service) -> None:
    entry = service.entry
    if entry.keys() & {"port", "ports"}:
        entry["strategy"] = "stop_first"
        cause = "It is a scheduler with a port, so it has `strategy: stop_first`, and two releases never run together."
        service.note(f"{cause} Each host of its group runs one: on several hosts, give it a group with one host.")
    else:
        entry["singleton"] = True
        service.remark("It is a scheduler, so it has `singleton: true`, and runs once on any number of hosts.")
