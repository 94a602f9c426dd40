# SPDX-License-Identifier: GPL-3.0-or-later
"""Redis: the queue's data as a replica gives them (`redis-cli --rdb`). The cache is no data: it fills itself again."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import re
import time
import typing as t

from redis import Redis, RedisError
from redis.sentinel import Sentinel

from ..backup_base import ledger
from ..backup_base.containers import Revived, Scratch, client, wait
from ..backup_base.meeting import Cut
from ..backup_base.resources import demand_memory
from ..backup_base.settings import Failure, Json, write
from ..backup_base.space import guarded
from . import copying, dumping

FILE = "dump.rdb"
DATABASES = 1000  # as the role redis has them
SLOW = 3600.0  # seconds to load a dump, or to copy one large key
REPLAYS = False
MERGES = True
REACHED = "redis-cli -h {address} --askpass"


def members(config: Json, ca_file: str) -> tuple[tuple[str, int], list[tuple[str, int]]]:
    """The master and its replicas, as a Sentinel names them."""
    login = {"username": config["username"], "password": config["password"], "ssl": True, "ssl_ca_certs": ca_file, "socket_timeout": 5}
    sentinels = [tuple(member.rsplit(":", 1)) for member in config["sentinels"]]
    sentinel: t.Any = Sentinel(sentinels, sentinel_kwargs=login)  # type: ignore[no-untyped-call]
    try:
        # A Sentinel takes an earlier backup for a replica with port 0.
        return sentinel.discover_master(config["master"]), [replica for replica in sentinel.discover_slaves(config["master"]) if replica[1]]
    except RedisError as exc:
        raise Failure("NO_MASTER", f"No Sentinel of {', '.join(config['sentinels'])} names the master of {config['master']}: {exc}") from exc


def connect(config: Json, ca_file: str, address: tuple[str, int], database: int = 0, timeout: float = 10) -> Redis:
    return Redis(*address, db=database, username=config["username"], password=config["password"], ssl=True, ssl_ca_certs=ca_file, socket_timeout=timeout)


def clock(config: Json, ca_file: str) -> float:
    """The time that the server has, in seconds since the epoch."""
    found = connect(config, ca_file, members(config, ca_file)[0]).info("server")
    return int(found["server_time_usec"]) / 1e6


def enter(config: Json, ca_file: str, _number: int, entry: str, _oldest: int) -> None:
    master = connect(config, ca_file, members(config, ca_file)[0])
    master.rpush(ledger.KEY, entry)
    if master.wait(1, 5000) < 1 and len(config["sentinels"]) > 1:
        raise Failure("NOT_COMMITTED", "No replica has taken the entry within 5 s.")
    master.ltrim(ledger.KEY, -ledger.KEPT, -1)


def collect(config: Json, ca_file: str, home: pathlib.Path, _previous: Json | None, now: float) -> Json:
    cut, began = Cut.of(config), time.monotonic()
    master, replicas = members(config, ca_file)
    first = connect(config, ca_file, master)
    others = [connect(config, ca_file, replica) for replica in replicas]
    with contextlib.closing(dumping.Dump(dumping.source(first, others), at_once=bool(cut.max_pause))) as dump:
        with cut.taken():
            dump.begin(first)
            moment = round(now + time.monotonic() - began, 3) if cut.meeting else int(now)
        with guarded(home, "The dump of Redis", dump.close):
            dump.save(home / f"{FILE}.new")
    keys = examine(config, home, f"{FILE}.new")
    (home / f"{FILE}.new").replace(home / FILE)
    return {"keys": keys, "from": moment, "to": moment}


def used_memory(dump: pathlib.Path) -> int:
    """Bytes that the server used when it wrote the dump, from the field used-mem of its header; 0 if it has none."""
    value = b""
    with contextlib.suppress(FileNotFoundError), dump.open("rb") as stream:  # examine() reports a missing one
        value = stream.read(512).partition(b"\xfa\x08used-mem")[2]
    if not value:
        return 0
    # Up to 32 bits it is stored as an integer, and above that as text.
    if width := {0xC0: 1, 0xC1: 2, 0xC2: 4}.get(value[0]):
        return int.from_bytes(value[1 : 1 + width], "little")
    text = value[1 : 1 + value[0]]
    return int(text) if text.isdigit() else 0


def memory_limit(dump: pathlib.Path) -> str:
    """For a container that holds these data, and two more copies of a key while it is sent."""
    return str((1 << 30) + 3 * used_memory(dump))


def examine(config: Json, home: pathlib.Path, name: str) -> int:
    """How many keys the file holds. Raises Failure where it is not whole (redis-check-rdb compares its checksum)."""
    limit = memory_limit(home / name)
    try:
        said = client(f"redis-check-{home.parent.name}", config["image"], ["redis-check-rdb", f"/set/{name}"], {str(home): "/set:ro"}, "none", limit)
    except Failure as exc:
        raise Failure("TRUNCATED", f"{name} is no whole dump: {exc}") from exc
    found = re.search(r"(\d+) keys read", said)
    return int(found[1]) if found else 0


def tidy(home: pathlib.Path, _manifest: Json | None) -> None:
    (home / f"{FILE}.new").unlink(missing_ok=True)


def check(home: pathlib.Path, manifest: Json) -> None:
    """The file ends with its own checksum, which the server compares when it loads it."""
    if not (home / FILE).is_file():
        raise Failure("TRUNCATED", f"{FILE} is not there.")


def scratch_settings(config: Json, password: str) -> str:
    """A dump with the types of a module opens only with that module."""
    return f"requirepass {password}\ndatabases {DATABASES}\n" + "".join(f"loadmodule {module}\n" for module in config.get("modules", ()))


def throw_away(address: str, password: str) -> copying.Server:
    return lambda number: Redis(address, password=password, db=number, socket_timeout=SLOW, socket_connect_timeout=5)


def start(scratch: Scratch, config: Json, home: pathlib.Path, name: str, file: str) -> str:
    """Start a server with room for the set's data. Returns its address once it has loaded the file, if that exists."""
    demand_memory(used_memory(home / FILE), "The throw-away Redis")
    write(home / "redis.conf", scratch_settings(config, scratch.password))
    arguments = ["/set/redis.conf", "--dir", "/set", "--dbfilename", file, "--save", ""]
    options = [f"--volume={home}:/set", f"--memory={memory_limit(home / FILE)}"]
    address = scratch.start(name, config["image"], *arguments, options=options, entrypoint="redis-server")

    def loaded() -> bool:
        scratch.demand_running(name)
        try:
            return bool(Redis(address, password=scratch.password, socket_timeout=10).ping())
        except RedisError:
            return False

    wait("the throw-away Redis has loaded its data", loaded, SLOW)
    return address


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    keys = examine(config, home, FILE)
    address = start(scratch, config, home, "redis", FILE)
    server = throw_away(address, scratch.password)(0)
    wrong = [] if keys == manifest["keys"] else [f"the queue has {keys} keys, {manifest['keys']} were written down"]
    entries = [entry.decode() for entry in t.cast(list[bytes], server.lrange(ledger.KEY, 0, -1))]
    return Revived(address, wrong, entries, scratch.password)


def master_of(config: Json, ca_file: str, login: Json) -> copying.Server:
    master = members(config, ca_file)[0]
    return lambda number: connect({**config, **login}, ca_file, master, number, SLOW)


def bring(config: Json, ca_file: str, revived: Revived, login: Json, only: str) -> list[str]:
    """Copy the keys of every database, all or those of the pattern `only`, to the present master."""
    restored, target = throw_away(revived.address, revived.password), master_of(config, ca_file, login)
    if config.get("exact"):
        return [f"{copying.replace_databases(restored, target, list(map(int, only.split(','))))} keys were restored"]
    count = copying.copy(restored, target, only)
    if config.get("removes"):
        copying.remove_others(restored, target, only)
    return [f"{count} keys were restored"]


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    _home: pathlib.Path,
    revived: Revived,
    login: Json,
    only: str,
) -> t.Iterator[t.Callable[[], list[str]]]:
    """The keys wait in the temporary server, since the live one may have no memory for a second copy."""
    restored, target = throw_away(revived.address, revived.password), master_of(config, ca_file, login)
    if config.get("exact"):
        copying.select_databases(restored, target, list(map(int, only.split(","))))
    else:
        copying.demand_memory(restored, target, only)
    yield functools.partial(bring, config, ca_file, revived, login, only)


def dry_run(scratch: Scratch, config: Json, ca_file: str, home: pathlib.Path, revived: Revived) -> None:
    """Copy all into an empty server. It gets the memory limit of the platform's master, if that answers."""
    target = throw_away(start(scratch, config, home, "redis-target", "none.rdb"), scratch.password)
    with contextlib.suppress(Failure, RedisError):
        master = connect(config, ca_file, members(config, ca_file)[0])
        target(0).config_set("maxmemory", master.info("memory")["maxmemory"])
    copying.copy(throw_away(revived.address, revived.password), target, "")
    scratch.stop("redis-target", 0)
