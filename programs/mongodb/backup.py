# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB: a dump as the base, and every few minutes the oplog since, without a hole, so that any second can be restored.

A set holds the last two base-TIME/ (a dump with the oplog of its duration), slices/TIME-ORDINAL.bson (entries of the
oplog, committed by a majority) and the manifest. Each slice begins after the entry at which the one before it ended, and
a member must still have that entry when it is read: otherwise the oplog rolled over or was rolled back, and all begins
again. Slices go on over a new base: a set reaches back without a gap to the end of the older one, and a dump that fails
costs nothing.

The daily base is dumped beside the set (jobs.renew), which may take hours, and the next backup after it takes it in. It ends in the middle of a slice: a replay
leaves out what it has. Only where no base leads to the present does the backup itself wait for a dump: until then there is nothing that could be restored.
"""

from __future__ import annotations

import contextlib
import datetime
import functools
import hashlib
import json
import os
import pathlib
import re
import shutil
import time
import typing as t

import pymongo
from bson.timestamp import Timestamp

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.parallel import repeated
from ...plugins.module_utils._base.times import iso, wait_until
from ..backup_base import ledger, order
from ..backup_base.containers import Revived, Scratch, client, remove_client
from ..backup_base.drivers import names_in
from ..backup_base.order import TOLERANCE
from ..backup_base.settings import Failure, Json, read, secret_file, size, write
from ..backup_base.space import guarded
from . import copying, indexes
from .copying import RAW
from .files import documents, position
from .restore import SYSTEM, revive

__all__ = ["check", "clock", "collect", "collect_rest", "dry_run", "enter", "revive", "staged", "tidy"]

# After these the oplog cannot be replayed from an earlier base (https://docs.percona.com/percona-backup-mongodb/features/known-limitations.html).
BREAKING = {"renameCollection", "importCollection"}
FEATURES = "admin.system.version"  # written to where another feature compatibility version is set, which a replay cannot do
# The note in the oplog with which a restore begins its exchange. The set ends there, and a new base follows.
RESTORE = "platform restore"
# The documents that a restore loads beside the live ones. No replay needs them, since none passes the exchange.
STAGED = {"$regex": rf"^[^.]+\.{re.escape(copying.STAGING)}"}
NOT_STAGED = {"$nor": [{"op": "i", "ns": STAGED}, {"o.applyOps.ns": STAGED}]}
FOLLOW = 3.0  # seconds between two reads of the oplog during a dump or a restore
LOGIN = pathlib.Path("/run/platform-backup-login.yml")  # in memory, and gone with the next start of the host at the latest
# Any second of a set can be restored, not only its end.
REPLAYS = True
# The oplog then goes on from the other backup host's last slice, without a gap or a new dump.
CONTINUES_FROM_SNAPSHOT = True
DRILL_USER = "platform-restore-drill"
# How a person reaches a restored server that stays.
REACHED = "mongosh '{address}'"


def connect(config: Json, ca_file: str, member: str = "", **options: t.Any) -> pymongo.MongoClient[t.Any]:
    """The set, or one member of it."""
    place: Json = {"host": member, "directConnection": True} if member else {"host": config["members"], "replicaSet": config["replica_set"]}
    login: Json = {"username": config["username"], "password": config["password"], "tls": True, "tlsCAFile": ca_file, "appname": "platform-backup"}
    return pymongo.MongoClient(**place, **login, serverSelectionTimeoutMS=15000, connectTimeoutMS=5000, **options)


def rank(status: Json, hidden: t.Collection[str], max_lag: float) -> list[str]:
    """Members to read from, the best first: hidden ones, then the least behind. The primary is the last, for what no other one has."""
    members = [member for member in status["members"] if member.get("health") == 1 and member.get("optimeDate")]
    newest = max((member["optimeDate"] for member in members), default=None)
    behind = {member["name"]: (newest - member["optimeDate"]).total_seconds() for member in members if member["stateStr"] == "SECONDARY"}
    if not behind and len(status["members"]) == 1:
        return [member["name"] for member in members]
    fit = [name for name, lag in behind.items() if lag <= max_lag]
    if not fit:
        lags = ", ".join(f"{name} {lag:.0f} s" for name, lag in behind.items()) or "none is up"
        raise Failure("NO_SECONDARY", f"A backup is read from a secondary that is at most {max_lag:.0f} s behind, so as to slow nobody down: {lags}.")
    primary = [member["name"] for member in members if member["stateStr"] == "PRIMARY"]
    return sorted(fit, key=lambda name: (name not in hidden, behind[name])) + primary


def has(member: pymongo.MongoClient[t.Any], place: tuple[int, int]) -> bool:
    """Is this operation in the member's oplog?"""
    return bool(member["local"]["oplog.rs"].find_one({"ts": {"$gte": Timestamp(*place), "$lte": Timestamp(*place)}}))


def source(config: Json, ca_file: str, after: tuple[int, int] | None = None) -> str:
    """The best member to read from, of those whose oplog goes on from `after` where there are any. Raises Failure."""
    with connect(config, ca_file) as cluster:
        status = cluster.admin.command("replSetGetStatus")
        members = cluster.admin.command("replSetGetConfig")["config"]["members"]
    names = rank(status, [member["host"] for member in members if member.get("hidden")], config["max_lag"])
    if after:
        # The oplog of a member that was synchronised anew begins with that, while others still have all of it.
        for name in names:
            with connect(config, ca_file, name) as member:
                if has(member, after):
                    return name
    return names[0]


def mark(config: Json, ca_file: str, member: pymongo.MongoClient[t.Any]) -> tuple[int, int]:
    """A committed position in the member's oplog that follows all it has now. Raises Failure."""
    try:
        # An entry of its own is in the middle of no transaction.
        with connect(config, ca_file) as cluster:
            answer = cluster.admin.command("appendOplogNote", data={"msg": "backup"}, writeConcern={"w": 1})
        place = position(answer["operationTime"])
    except pymongo.errors.PyMongoError:  # an election is no reason to lose a dump
        place = position(member.admin.command("replSetGetStatus")["optimes"]["appliedOpTime"]["ts"])
    settled(member, place)
    if not has(member, place):
        raise Failure("CHAIN_BROKEN", "Writes that the dump may hold were rolled back.")
    return place


def following(read_oplog: t.Callable[[], None]) -> t.ContextManager[None]:
    """Read the oplog again and again while the block runs, so that it may roll over."""
    # The next read starts at the same entry, and the first one after the block reports a lasting error.
    return repeated(read_oplog, FOLLOW, Failure, OSError, pymongo.errors.PyMongoError)


def dump(config: Json, ca_file: str, member: str, folder: pathlib.Path) -> None:
    home = folder.parent
    uri = f"mongodb://{config['username']}@{member}/?directConnection=true&tls=true&tlsCAFile=/ca.crt&authSource=admin"
    command = ["mongodump", "--config=/secret.yml", f"--out=/set/{folder.name}", "--numParallelCollections=1"]
    guard = guarded(home, "The dump of MongoDB", lambda: remove_client(f"mongodump-{home.name}"))
    with guard, secret_file(home.with_name(f"{home.name}-dump.yml"), json.dumps({"uri": uri, "password": config["password"]})) as secret:  # JSON is YAML
        # Two may run at a time, beside the set and in it.
        client(f"mongodump-{home.name}", config["image"], command, {str(home): "/set", str(secret): "/secret.yml:ro", ca_file: "/ca.crt:ro"})


def new_base(config: Json, ca_file: str, home: pathlib.Path) -> Json:
    """Dump all that a member holds into a directory in `home`.

    mongodump --oplog would read the oplog only at its end, and fail if it has rolled over by then.
    """
    name, chosen, began = f"base-{time.time_ns() // 1000000}", source(config, ca_file), time.monotonic()
    now, log = clock(config, ca_file), home / f"{name}-oplog"
    log.mkdir()
    pieces: list[Json] = []
    with connect(config, ca_file, chosen) as member:
        start = [{"to": mark(config, ca_file, member)}]
        with following(lambda: pieces.extend(new_slice(member, log, end_of(start, pieces), committed(member)))):
            dump(config, ca_file, chosen, home / name)
        pieces += new_slice(member, log, end_of(start, pieces), mark(config, ca_file, member))
        version = member.server_info()["version"]
    with open(home / name / "oplog.bson", "wb") as joined:
        for piece in pieces:
            if piece["breaking"]:
                raise Failure("FAILED", f"{piece['breaking']} during the dump has made it unusable.")
            with open(log / piece["file"], "rb") as part:
                shutil.copyfileobj(part, joined, 1 << 20)
    shutil.rmtree(log)
    seconds, end = round(time.monotonic() - began, 1), end_of(start, pieces)
    counts = {str(path.relative_to(home / name).with_suffix("")): documents(path) for path in sorted((home / name).rglob("*/*.bson"))}
    # The oplog's time stays ahead after a clock was, and then says nothing about the base's age.
    facts = {"bytes": size(home / name), "version": version, "seconds": seconds, "made": now + seconds}
    return {"name": name, "to": end, "counts": counts, **facts}


def coming(home: pathlib.Path) -> pathlib.Path:
    """Where the next base is dumped while backups go on. The file beside it, with .json, describes it once it is whole, or says why there is none."""
    return home.with_name(f"{home.name}-base")


def is_ready(folder: pathlib.Path) -> bool:
    name = (read(folder.with_suffix(".json")) or {}).get("name")
    return bool(name) and (folder / str(name)).is_dir()


def leave_set(home: pathlib.Path) -> None:
    """A base that waits for the former set may be older than the next set's, and would block a new dump."""
    coming(home).with_suffix(".json").unlink(missing_ok=True)


def is_exchange(entry: t.Mapping[str, t.Any]) -> bool:
    """Whether a restore begins to change live data there. That of an earlier version has written no note."""
    if entry["op"] == "n":
        return bool(entry["o"].get("msg") == RESTORE)
    renamed = entry["o"].get("renameCollection", "") if entry["op"] == "c" else ""
    return bool(renamed.partition(".")[2].startswith(copying.STAGING))


def has_ended(slices: list[Json]) -> bool:
    return bool(slices) and slices[-1]["breaking"] == RESTORE


def new_slice(member: pymongo.MongoClient[t.Any], home: pathlib.Path, after: tuple[int, int], until: tuple[int, int]) -> list[Json]:
    """Write the entries behind `after` up to `until`, or up to the exchange of a restore. Without any, no slice.

    Raises CHAIN_BROKEN if the oplog does not go on from there.
    """
    if until <= after:
        return []
    oplog = member["local"].get_collection("oplog.rs", codec_options=RAW)
    name, entries, breaking, digest = f"slices/{until[0]:010d}-{until[1]:06d}.bson", 0, "", hashlib.sha256()
    (home / "slices").mkdir(exist_ok=True)
    wanted: Json = {"ts": {"$gte": Timestamp(*after), "$lte": Timestamp(*until)}}
    wanted["$or"] = [{"ts": Timestamp(*after)}, NOT_STAGED]
    with contextlib.closing(oplog.find(wanted, sort=[("$natural", 1)])) as found:
        if position(next(found, {"ts": (0, 0)})["ts"]) != after:
            raise Failure(
                "CHAIN_BROKEN",
                "No member's oplog holds the entry at which the last slice ended: the members were synchronised or restored, that entry was rolled back, "
                "or the oplog is too small.",
            )
        with open(home / f"{name}.new", "wb") as stream:
            for entry in found:
                if is_exchange(entry):
                    until, breaking = position(entry["ts"]), RESTORE
                    break
                if entry["op"] == "n":
                    continue
                if entry["op"] == "c" and BREAKING & set(entry["o"]):
                    breaking = next(iter(BREAKING & set(entry["o"])))
                elif entry["ns"] == FEATURES:
                    breaking = FEATURES
                stream.write(entry.raw)
                digest.update(entry.raw)
                entries += 1
            stream.flush()
            os.fsync(stream.fileno())
    os.replace(home / f"{name}.new", home / name)
    facts = {"entries": entries, "bytes": (home / name).stat().st_size, "sha256": digest.hexdigest(), "breaking": breaking}
    return [{"file": name, "after": after, "to": until, **facts}]


def clock(config: Json, ca_file: str) -> float:
    """The time that the server has, in seconds since the epoch."""
    with connect(config, ca_file) as cluster:
        # A command's dates are in UTC without a zone, even with the client's option tz_aware.
        return float(cluster.admin.command("hello")["localTime"].replace(tzinfo=datetime.UTC).timestamp())


@contextlib.contextmanager
def marking(config: Json, ca_file: str) -> t.Iterator[t.Callable[[], tuple[float, t.Sequence[int]]]]:
    def present() -> tuple[float, t.Sequence[int]]:
        answer = cluster.admin.command("appendOplogNote", data={"msg": "recovery point"}, writeConcern={"w": 1})
        second, ordinal = position(answer["operationTime"])
        # A backup that ends within this second may end before the position.
        return second + 1, (second, ordinal)

    with connect(config, ca_file) as cluster:
        cluster.admin.command("ping")
        yield present


def pass_second(config: Json, ca_file: str) -> None:
    """Waits until a backup would have an entry of a later second than the present one."""
    seconds: list[int] = []
    with connect(config, ca_file) as cluster:
        for _attempt in range(30):
            answer = cluster.admin.command("appendOplogNote", data={"msg": "recovery point"}, writeConcern={"w": 1})
            seconds.append(answer["operationTime"].time)
            if seconds[-1] > seconds[0]:
                with connect(config, ca_file, source(config, ca_file)) as member:
                    settled(member, position(answer["operationTime"]))
                return
            time.sleep(0.1)
    raise Failure("CLOCK", f"A clock was ahead, and the oplog stays at {iso(seconds[0])}.")


def enter(config: Json, ca_file: str, number: int, entry: str, oldest: int) -> None:
    with connect(config, ca_file, w="majority", wTimeoutMS=20000) as cluster:
        entries = cluster[ledger.DATABASE][ledger.COLLECTION]
        entries.update_one({"_id": number}, {"$set": {"entry": entry}}, upsert=True)
        entries.delete_many({"_id": {"$lt": oldest}})


def whole(home: pathlib.Path, manifest: Json) -> bool:
    """Is there still what the manifest names? A look at sizes only: check() reads all."""
    pieces = all((home / piece["file"]).is_file() and (home / piece["file"]).stat().st_size == piece["bytes"] for piece in manifest["slices"])
    return pieces and all(size(home / base["name"]) == base["bytes"] for base in manifest["bases"])


def end_of(bases: list[Json], slices: list[Json]) -> tuple[int, int]:
    return position((slices or bases)[-1]["to"])


def is_cut_off(bases: list[Json], slices: list[Json]) -> bool:
    """Does no base lead to the present? There is none, or what came after it cannot be replayed."""
    return not bases or any(piece["breaking"] for piece in slices if position(piece["to"]) > position(bases[-1]["to"]))


def made_at(base: Json) -> float:
    return float(base.get("made", base["to"][0]))


def span_of(bases: list[Json], slices: list[Json], now: float) -> Json:
    """The period that a set can restore. While the oplog's time is ahead, that is only its end."""
    end = end_of(bases, slices)[0]
    if end > now + TOLERANCE:
        return {"from": int(now), "to": int(now), "end_only": True}
    return {"from": bases[0]["to"][0] + 1, "to": end, "end_only": False}


def is_due(bases: list[Json], slices: list[Json], hours: float, now: float, version: str = "") -> bool:
    """A new base each `hours`, after what cannot be replayed, and of a server of another version, which is not bound to replay the oplog of the last one."""
    if is_cut_off(bases, slices):
        return True
    return order.is_due(made_at(bases[-1]), now, hours) or bases[-1].get("version", version) != version


def collect(config: Json, ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    """Bring the set up to date and describe it. `failed` says what did not succeed although the set reaches on, `due` asks for a new base (jobs.renew)."""
    bases, slices = list((previous or {}).get("bases", [])), list((previous or {}).get("slices", []))
    if previous and "version" in previous:  # as the release before wrote it
        bases = [{"version": previous["version"], **base} for base in bases]
    notes, failed, reached = [], "", end_of(bases, slices) if bases else None
    if previous and not whole(home, previous):
        bases, slices = [], []
        notes.append("TRUNCATED: files of the set are not as they were written. All starts again.")
    began = time.monotonic()
    with connect(config, ca_file, source(config, ca_file, end_of(bases, slices) if bases else None)) as member:

        def read_oplog() -> None:
            if bases and not has_ended(slices):
                slices.extend(new_slice(member, home, end_of(bases, slices), committed(member)))

        try:
            read_oplog()
        except Failure as exc:
            if exc.code != "CHAIN_BROKEN":
                raise
            bases, slices = [], []
            notes.append(str(exc))
        if has_ended(slices):
            bases, slices, reached = [], [], None
            notes.append("A restore has replaced data, so the backups begin again with a full dump.")
        version, made = member.server_info()["version"], read(coming(home).with_suffix(".json")) or {}
        due = bool(bases) and is_due(bases, slices, config["base_hours"], now, version)
        if due and is_ready(coming(home)) and position(bases[-1]["to"]) < position(made["to"]) <= end_of(bases, slices):
            (coming(home) / made["name"]).rename(home / made["name"])
            bases.append(made)
        if is_cut_off(bases, slices):
            try:
                with following(read_oplog):
                    base = new_base(config, ca_file, home)
                slices += new_slice(member, home, end_of(bases or [base], slices), settled(member, position(base["to"])))
                bases.append(base)
            except Failure as exc:
                if not bases:
                    raise
                failed = f"No new base: {exc}"
        oldest: t.Any = member["local"]["oplog.rs"].find_one({}, ["ts"], sort=[("$natural", 1)])
    bases = bases[-2:]
    slices = [piece for piece in slices if position(piece["to"]) > position(bases[0]["to"])]
    now += time.monotonic() - began
    due = not failed and is_due(bases, slices, config["base_hours"], now, version)
    if due:
        overdue = now - made_at(bases[-1]) > 2 * config["base_hours"] * 3600
        failed = made.get("failed", "") or ("No new base: it is overdue. See platform-backup-base.service." if overdue else "")
    span = span_of(bases, slices, now)
    if span["end_only"]:
        ahead = iso(end_of(bases, slices)[0])
        notes.append(f"A clock was ahead, and the oplog is at {ahead}. Until then only whole backups can be restored.")
    measured = {"oplog": end_of(bases, slices)[0] - oldest["ts"].time, "dumped": bases[-1].get("seconds", 0)}
    if reached and position(bases[0]["to"]) > reached:
        measured["gap"] = bases[0]["to"][0]
        notes.append(f"What was between {iso(reached[0])} and {iso(measured['gap'])} can never be restored.")
    return {"bases": bases, "slices": slices, "notes": notes, "failed": failed, "due": due, **span, **measured}


def extend(config: Json, ca_file: str, home: pathlib.Path) -> None:
    """Add the newest entries of the oplog to the set, without a snapshot. The caller holds the set's lock."""
    manifest = read(home / "manifest.json")
    if manifest and not has_ended(manifest["slices"]):
        end = end_of(manifest["bases"], manifest["slices"])
        with connect(config, ca_file, source(config, ca_file, end)) as member:
            manifest["slices"] += new_slice(member, home, end, committed(member))
        manifest.update(span_of(manifest["bases"], manifest["slices"], time.time()), extended=True)
        write(home / "manifest.json", json.dumps(manifest))


def collect_rest(_config: Json, _ca_file: str, home: pathlib.Path, previous: Json) -> Json | None:
    """What a restore has added to the set is stored first, in case the oplog no longer continues it."""
    return previous if previous.get("extended") and whole(home, previous) else None


def committed(member: pymongo.MongoClient[t.Any]) -> tuple[int, int]:
    """The newest operation that the member has and that no election can take back."""
    times = member.admin.command("replSetGetStatus")["optimes"]
    return min(position(times[name]["ts"]) for name in ("lastCommittedOpTime", "appliedOpTime"))


def settled(member: pymongo.MongoClient[t.Any], least: tuple[int, int], patience: float = 60.0) -> tuple[int, int]:
    now = wait_until(lambda: committed(member), patience, done=lambda found: found >= least)
    if now < least:
        raise Failure("NOT_COMMITTED", f"For {patience:.0f} s no majority has had what the dump holds. Is a member of the set away?")
    return now


def tidy(home: pathlib.Path, manifest: Json | None) -> None:
    """Remove what the manifest does not name, such as what a run that was killed has left."""
    wanted = {*(base["name"] for base in manifest["bases"]), *(piece["file"] for piece in manifest["slices"])} if manifest else set()
    for path in [*home.glob("base-*"), *home.glob("slices/*")]:
        if str(path.relative_to(home)) not in wanted:
            shutil.rmtree(path) if path.is_dir() else path.unlink()


def check(home: pathlib.Path, manifest: Json) -> None:
    """Are the slices whole and without a hole? Raises Failure. For the dumps, see damaged_files()."""
    # The first slice may have begun before the base ended.
    end = min(position(found) for found in [manifest["bases"][0]["to"], *(piece["after"] for piece in manifest["slices"][:1])])
    for piece in manifest["slices"]:
        path = home / piece["file"]
        if position(piece["after"]) != end:
            raise Failure("SLICE_MISSING", f"Nothing covers the time from {end} to {piece['after']}.")
        if not path.is_file():
            raise Failure("SLICE_MISSING", f"{piece['file']} is not there.")
        with path.open("rb") as stream:
            digest = hashlib.file_digest(stream, "sha256").hexdigest()
        # Older slices have none.
        if path.stat().st_size != piece["bytes"] or documents(path) != piece["entries"] or digest != piece.get("sha256", digest):
            raise Failure("TRUNCATED", f"{piece['file']} is not as it was written.")
        end = position(piece["to"])


def lack_of_space(config: Json, ca_file: str, needed: int) -> list[str]:
    """A finding for each member that answers and has no room for a second copy of the collections."""
    found = []
    for name in config["members"]:
        with contextlib.suppress(pymongo.errors.PyMongoError), connect(config, ca_file, name, timeoutMS=5000) as member:
            if (spare := copying.spare_bytes(member)) < needed:
                found.append(f"a restore needs {needed >> 20} MiB on {name}, which can spare {spare >> 20} MiB")
    return found


def fitting_parts(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    server: copying.Client,
    cluster: copying.Client,
    only: str,
) -> list[copying.Part]:
    """Reduce the restored server to what `only` names. Raises Failure if it lacks that, or a disk has no room."""
    exact, may_lack = config.get("exact"), bool(config.get("removes"))
    chosen = copying.select_databases(server, names_in(only)) if exact else copying.select(server, only, may_lack)
    needed = copying.measure(server, chosen)
    copying.drop_staged(cluster)
    if lack := lack_of_space(config, ca_file, needed.disk):
        advice = "Free space, or restore fewer collections at a time with restore_only."
        raise Failure("NO_ROOM", f"MongoDB was not changed: {'; '.join(lack)}. {advice}")
    copying.make_room(home, needed.data)
    return chosen


def load(config: Json, home: pathlib.Path, target: copying.Target, chosen: list[copying.Part], kind: str) -> None:
    with repeated(lambda: copying.lower_quorum(target.server), FOLLOW, pymongo.errors.PyMongoError):
        copying.load(config["image"], home, target, chosen, kind)


def bring(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    target: copying.Target,
    chosen: list[copying.Part],
    only: str,
) -> None:
    """Ends the set, and gives the staged collections their names. The caller holds the set's lock."""
    target.server.admin.command("appendOplogNote", data={"msg": RESTORE}, writeConcern={"w": "majority"})
    # The set then has all that was written before. The next backup reports one that cannot be continued.
    with contextlib.suppress(Failure, pymongo.errors.PyMongoError):
        if not config["recovery"]:
            extend(config, ca_file, config["lock"].with_suffix(""))
    load(config, home, target, chosen, "timeseries")
    if config.get("removes"):
        copying.drop_others(target.server, names_in(only), chosen)
    copying.exchange(target.server, chosen)


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    revived: Revived,
    login: Json,
    only: str,
) -> t.Iterator[t.Callable[[], None]]:
    """Loads all collections under temporary names, or those that `only` names."""
    options = f"replicaSet={config['replica_set']}&tls=true&tlsCAFile=/ca.crt&authSource=admin"
    uri = f"mongodb://{login['username']}@{','.join(config['members'])}/?{options}"

    def read_oplog() -> None:
        # The copy itself goes through the oplog, and would push out what clients write meanwhile.
        with locked(config["lock"], wait=False) as is_free:
            if is_free and not config["recovery"]:
                extend(config, ca_file, config["lock"].with_suffix(""))

    server: pymongo.MongoClient[t.Any] = pymongo.MongoClient(revived.address, password=revived.password)
    with connect({**config, **login}, ca_file) as cluster:
        # The login is not stored beside the data, where it would outlast a kill.
        target = copying.Target(cluster, uri, login["password"], LOGIN, "host", {ca_file: "/ca.crt:ro"})
        try:
            with server, following(read_oplog):
                chosen = fitting_parts(config, ca_file, home, server, cluster, only)
                copying.export(config["image"], home, server, revived, chosen)
                load(config, home, target, chosen, "collection")
            yield functools.partial(bring, config, ca_file, home, target, chosen, only)
        finally:
            with contextlib.suppress(pymongo.errors.PyMongoError):
                copying.drop_staged(cluster)


def shrink_cache(config: Json, ca_file: str, server: pymongo.MongoClient[t.Any]) -> None:
    """Give a throw-away server no more cache than the platform has, if that answers. The cache limits a write's size."""

    def cache(of: pymongo.MongoClient[t.Any]) -> int:
        return int(of.admin.command("serverStatus")["wiredTiger"]["cache"]["maximum bytes configured"])

    limit = cache(server)
    with contextlib.suppress(pymongo.errors.PyMongoError), connect(config, ca_file, timeoutMS=5000) as cluster:
        limit = min(limit, cache(cluster))
    server.admin.command("setParameter", wiredTigerEngineRuntimeConfig=f"cache_size={limit >> 20}M")


def dry_run(scratch: Scratch, config: Json, ca_file: str, home: pathlib.Path, revived: Revived) -> list[str]:
    """The throw-away server is also the target, through a user with the rights of the platform's administrator."""
    server: pymongo.MongoClient[t.Any] = pymongo.MongoClient(revived.address, password=revived.password)
    uri = revived.address.replace(SYSTEM, DRILL_USER).replace("authSource=local", "authSource=admin")
    administrator: pymongo.MongoClient[t.Any] = pymongo.MongoClient(uri, password=revived.password)
    with server, administrator:
        server.admin.command("createUser", DRILL_USER, pwd=revived.password, roles=["root"])
        target = copying.Target(administrator, uri, revived.password, home / "login.yml", scratch.network, {})
        chosen = copying.select(server, "")
        needed, wanted = copying.measure(server, chosen), indexes.listing(server, chosen)
        copying.make_room(home, needed.data)
        copying.export(config["image"], home, server, revived, chosen)
        copying.drop_staged(administrator)
        shrink_cache(config, ca_file, server)
        copying.load(config["image"], home, target, chosen, "collection")
        copying.load(config["image"], home, target, chosen, "timeseries")
        copying.exchange(administrator, chosen)
        if different := indexes.differences(wanted, indexes.listing(server, chosen)):
            raise Failure("WRONG", f"The copy's indexes differ from the backup's: {'; '.join(different)}.")
    return lack_of_space(config, ca_file, needed.disk)
