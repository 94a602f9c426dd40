# SPDX-License-Identifier: GPL-3.0-or-later
"""Redis: the queue's data as a replica gives them (`redis-cli --rdb`). The cache is no data: it fills itself again."""

from __future__ import annotations

import contextlib
import pathlib
import re
import time
import typing as t

from redis import Redis, RedisError
from redis.sentinel import Sentinel

from . import ledger
from .containers import Revived, Scratch, client, wait
from .settings import Failure, Json, secret_file, write

FILE = "dump.rdb"
DATABASES = 1000  # as the role redis has them
PATIENCE = 10.0  # seconds for a replica to catch up
REPLAYS = False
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


def source(config: Json, ca_file: str) -> tuple[str, int]:
    """Whom to ask for the data: a replica that has all that its master had just now; the master itself only where there is none. Raises Failure."""
    master, replicas = members(config, ca_file)
    if not replicas:
        return master
    offset, end = connect(config, ca_file, master).info("replication")["master_repl_offset"], time.monotonic() + PATIENCE
    while True:
        behind = {}
        for replica in replicas:
            with contextlib.suppress(RedisError):
                found = connect(config, ca_file, replica).info("replication")
                if found.get("master_link_status") == "up":
                    behind[replica] = offset - found["slave_repl_offset"]
        nearest = min(behind, key=behind.__getitem__, default=master)
        if behind.get(nearest, 1) <= 0:
            return nearest
        if time.monotonic() > end:
            lag = f"the nearest is still {behind[nearest]} bytes behind" if behind else "none has its master"
            raise Failure("BEHIND", f"For {PATIENCE:.0f} s no replica has caught up, {lag}. So as to slow none down further, the next backup tries again.")
        time.sleep(0.5)


def connect(config: Json, ca_file: str, address: tuple[str, int], database: int = 0) -> Redis:
    return Redis(*address, db=database, username=config["username"], password=config["password"], ssl=True, ssl_ca_certs=ca_file, socket_timeout=10)


def clock(config: Json, ca_file: str) -> float:
    """The time that the server has, in seconds since the epoch."""
    found = connect(config, ca_file, members(config, ca_file)[0]).info("server")
    return int(found["server_time_usec"]) / 1e6


def enter(config: Json, ca_file: str, _number: int, entry: str) -> None:
    master = connect(config, ca_file, members(config, ca_file)[0])
    master.rpush(ledger.KEY, entry)
    if master.wait(1, 5000) < 1 and len(config["sentinels"]) > 1:
        raise Failure("NOT_COMMITTED", "No replica has taken the entry within 5 s.")
    master.ltrim(ledger.KEY, -ledger.KEPT, -1)


def collect(config: Json, ca_file: str, home: pathlib.Path, _previous: Json | None, now: float) -> Json:
    member = source(config, ca_file)
    login = f"--tls --cacert /ca.crt --user {config['username']} --no-auth-warning"
    call = f"REDISCLI_AUTH=$(cat /password) exec redis-cli -h {member[0]} -p {member[1]} {login} --rdb /set/{FILE}.new"
    with secret_file(home.with_name("redis.password"), config["password"]) as secret:
        client("redis-cli", config["image"], ["/bin/sh", "-c", call], {str(home): "/set", str(secret): "/password:ro", ca_file: "/ca.crt:ro"})
    keys = examine(config, home, f"{FILE}.new")
    (home / f"{FILE}.new").replace(home / FILE)
    return {"keys": keys, "from": int(now), "to": int(now)}


def examine(config: Json, home: pathlib.Path, name: str) -> int:
    """How many keys the file holds. Raises Failure where it is not whole (redis-check-rdb compares its checksum)."""
    try:
        said = client(f"redis-check-{home.parent.name}", config["image"], ["redis-check-rdb", f"/set/{name}"], {str(home): "/set:ro"}, "none")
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


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    keys = examine(config, home, FILE)
    write(home / "redis.conf", scratch_settings(config, scratch.password))
    arguments = ["/set/redis.conf", "--dir", "/set", "--dbfilename", FILE, "--save", ""]
    address = scratch.start("redis", config["image"], *arguments, options=[f"--volume={home}:/set", "--memory=1g"], entrypoint="redis-server")
    server = Redis(address, password=scratch.password, socket_timeout=10)

    def loaded() -> bool:
        try:
            return bool(server.ping())
        except RedisError:
            return False

    wait("the throw-away Redis has loaded its data", loaded)
    wrong = [] if keys == manifest["keys"] else [f"the queue has {keys} keys, {manifest['keys']} were written down"]
    entries = [entry.decode() for entry in t.cast(list[bytes], server.lrange(ledger.KEY, 0, -1))]
    return Revived(address, wrong, entries, scratch.password)


def bring(config: Json, ca_file: str, _home: pathlib.Path, revived: Revived, login: Json, only: str) -> None:
    """Copy the keys of every database, all or those of the pattern `only`, to the present master. Others that are there stay."""
    master = members(config, ca_file)[0]
    for name in Redis(revived.address, password=revived.password).info("keyspace"):
        number = int(name.removeprefix("db"))
        source, target = Redis(revived.address, password=revived.password, db=number), connect({**config, **login}, ca_file, master, number)
        for key in source.scan_iter(match=only or None, count=1000):
            value = source.dump(key)
            if value is not None:
                left = source.pttl(key)
                target.restore(key, max(left, 0), value, replace=True)
