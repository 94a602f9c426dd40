# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the host has room for a copy, and restores its stores and volumes."""

from __future__ import annotations

import copy
import subprocess
import typing as t

from ...plugins.module_utils._base.addresses import listens
from ..backup import jobs
from ..backup_base.containers import wait
from ..backup_base.resources import demand_memory
from ..backup_base.settings import Failure, Settings, demand_space, write
from ..minio import backup as minio
from ..minio import s3
from ..neo4j import backup as neo4j
from ..redis import backup as redis
from ..volumes.client import PARTIAL
from ..volumes.sets import entries_of
from . import gateway, mongodb, postgresql
from .gateway import Way
from .locks import Watcher
from .recipe import Recipe, Store
from .source import Served, Source

# The backup's files, the server's, and a table that a migration rewrites.
DISK_FACTOR = 3


def serve_buckets(source: Source, store: Store) -> Served:
    """The server has only the application's buckets. With `access: all`, those are all but the ledger."""
    wanted, config, place = store["options"]["buckets"], source.config("minio"), source.place
    home, manifest = source.files("minio")
    if store["options"].get("access") == "all":
        wanted = [*wanted, *(name for name in manifest["buckets"] if name != config["ledger"])]
    buckets = {name: bucket for name, bucket in manifest["buckets"].items() if name in wanted}
    server = minio.revive(place.own, config, home, {**manifest, "buckets": buckets}, None)
    source.discard("minio")
    if server.damaged:
        raise Failure("DAMAGED", "; ".join(server.damaged.values()))
    login = {"endpoint": f"http://{server.address}:9000", "access_key": minio.USER, "secret_key": place.password}
    for name in set(wanted) - set(buckets):
        s3.Client({**config, **login}, "").read(s3.Request("PUT", name))
    return Served(Way(place.outer, server.address, 9000))


def serve_queues(source: Source, store: Store) -> Served:
    """Empty, so that no task of production runs a second time."""
    place, config = source.place, source.config("redis")
    lines = [f"user {store['username']} on >{place.password} ~* &* +@all -@admin", "protected-mode no", 'save ""']
    lines += [f"databases {redis.DATABASES}", *(f"loadmodule {module}" for module in config["modules"])]
    write(place.home / "redis.conf", "\n".join(lines))
    options = [f"--volume={place.home}/redis.conf:/redis.conf:ro", "--memory=256m", "--dns=127.0.0.1"]
    place.beside.start(store["service"], config["image"], "/redis.conf", options=options, entrypoint="redis-server")
    return Served(None)


def serve_graph(source: Source, _store: Store) -> Served:
    place, config = source.place, source.config("neo4j")
    if "neo4j" in source.chosen:
        # Otherwise the driver stops the server after its check.
        servers = copy.copy(place.own)
        servers.stays = True
        home, manifest = source.fetch("neo4j")
        address = jobs.system_of(place.settings, "neo4j").revive(servers, config, home, manifest, None).address
    else:
        source.notes.append("The graph is empty, because it has no backup of its own.")
        address = neo4j.start(place.own, config["image"], place.home / neo4j.HOME)
        wait("the empty Neo4j has started", lambda: listens(address, 7687, 5), neo4j.PATIENCE)
    return Served(Way(place.outer, address, 7687, tls=True))


class Driver(t.NamedTuple):
    serve: t.Callable[[Source, Store], Served]
    memory_mib: int
    restores: bool = True


DRIVERS = {
    "postgresql": Driver(postgresql.serve, 256),
    "mongodb": Driver(mongodb.serve, 512),
    "minio": Driver(serve_buckets, 256),
    "redis": Driver(serve_queues, 32, restores=False),
    "neo4j": Driver(serve_graph, 768),
}


def restore_volumes(source: Source, recipe: Recipe) -> None:
    """A volume that each host has for itself is taken from the first host."""
    home, manifest = source.files("volumes")
    for volume, entry in sorted(entries_of(manifest).items()):
        target = source.place.home / "apps" / volume.app / "data" / volume.name
        if volume.volume not in recipe.all_volumes or target.exists():
            continue
        target.mkdir(parents=True)
        demand_space(target, entry.bytes, f"A copy of {volume}")
        # The backup has owners and links in extended attributes. A drill's service may not set the group ID bit.
        options = ["--archive", "--hard-links", "--sparse", "--numeric-ids", "--no-devices", "--no-specials"]
        options += ["--fake-super", "-M--super", "--chmod=ug-s", f"--exclude={PARTIAL}/"]
        done = subprocess.run(["rsync", *options, f"{home}/{volume}/", target], capture_output=True, check=False)
        if done.returncode:
            raise Failure("TRANSFER", f"{volume}: {done.stderr.decode(errors='replace')[-600:]}")
    source.discard("volumes")


def backups_of(settings: Settings, recipe: Recipe) -> list[str]:
    wanted = [store["driver"] for store in recipe.stores if DRIVERS[store["driver"]].restores]
    wanted += ["volumes"] if recipe.all_volumes else []
    return [driver for driver in jobs.backed_up(settings) if driver in wanted]


def provide(source: Source, recipe: Recipe, released: float, containers: int) -> list[Watcher]:
    """`released` is when production got its release. `containers` of the application will run at the same time."""
    settings, drivers = source.place.settings, [store["driver"] for store in recipe.stores]
    memory_mib = containers * recipe.memory_mib + sum(DRIVERS[name].memory_mib for name in drivers)
    memory_mib += sum(each.memory_mib for each in recipe.companions)
    # Most frontends only serve files, and stay far below their limit.
    memory_mib += sum(min(each.memory_mib, 128) for each in recipe.frontends)
    demand_memory(memory_mib << 20, f"A copy of {recipe.app}")
    for driver in backups_of(settings, recipe):
        source.choose(driver, released)
    if not source.drilled:
        demand_space(source.place.home, DISK_FACTOR * source.size(), f"A copy of {recipe.app}")
    served = {store["service"]: DRIVERS[store["driver"]].serve(source, store) for store in recipe.stores}
    if "volumes" in source.chosen:
        restore_volumes(source, recipe)
    gateway.start(source.place, recipe, {name: each.way for name, each in served.items() if each.way})
    return [each.watcher for each in served.values() if each.watcher]
