# SPDX-License-Identifier: GPL-3.0-or-later
"""MinIO: the buckets as they were at one moment (index.py has the layout). Only what changed is fetched; the snapshots keep the older states.

A table of several Parquet files, or of Delta, is consistent: all buckets are listed as of the same moment, whatever is written meanwhile.
A bucket without versions is taken as it is when its turn comes.

A backup whose manifest lacks `indexed` was made with rclone, and is restored with it.
"""

from __future__ import annotations

import contextlib
import email.utils
import io
import math
import os
import pathlib
import random
import shutil
import sqlite3
import subprocess
import time
import typing as t

from ...plugins.module_utils._base import web
from ..backup_base.containers import Revived, Scratch, wait
from ..backup_base.meeting import Cut
from ..backup_base.resources import demand_engine_space
from ..backup_base.settings import Failure, Json, read
from . import discovered, fetch, s3
from . import index as minio_index
from .copying import Copy
from .index import Index

# Seconds for writes that began before the moment and end after it.
SETTLED = 2.0
# An object in the ledger's bucket, whose date is the server's own time of a moment with other stores.
MARK = "moment"
ONE_AT_A_TIME = True
REPLAYS = False
USER = "restored"  # at the throw-away server
REACHED = f"http://{{address}}:9000, access key {USER}"


def rclone(config: Json, ca_file: str, *arguments: str) -> str:
    """The remote `p:` is the platform's S3. Secrets go by the environment."""
    values = {
        "TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": config["endpoint"], "REGION": config["region"],
        "NO_CHECK_BUCKET": str(not config.get("may_create", False)).lower(),
        "ACCESS_KEY_ID": config["access_key"], "SECRET_ACCESS_KEY": config["secret_key"],
    }  # fmt: skip
    environment = {**os.environ, **{f"RCLONE_CONFIG_P_{name}": value for name, value in values.items()}, "RCLONE_CONFIG": ""}
    # Content types and users' metadata lie beside a file as its extended attributes, which restic keeps.
    options = ["--metadata", "--use-server-modtime", "--retries=2", "--low-level-retries=5", "--contimeout=10s", "--buffer-size=0", "--stats=0"]
    options += ["--no-unicode-normalization"]  # an accent has two forms, which are two objects
    options += [f"--ca-cert={ca_file}"] if config["endpoint"].startswith("https") else []
    done = subprocess.run(["rclone", *arguments, *options], env=environment, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Failure("FAILED", f"rclone {arguments[0]}: {' '.join(done.stderr.strip().splitlines()[-3:])[-600:]}")
    return done.stdout


def sizes(folder: pathlib.Path) -> Json:
    """How many objects a bucket's directory holds, and their bytes."""
    count = total = 0
    for path, _folders, names in os.walk(folder):
        count += len(names)
        total += sum(os.lstat(os.path.join(path, name)).st_size for name in names)
    return {"objects": count, "bytes": total}


def reach(config: Json, ca_file: str) -> tuple[Json, float]:
    """The settings with the `endpoint` of a member that sees enough drives to read all objects, and the time that it has, in seconds since the epoch.

    With fewer, what a listing lacks would be taken for deleted. Drives that heal, or a cluster that can only be read, are no reason to wait: what was written
    since the last backup is then most in danger.

    Any member serves all buckets. The balancer is left out: with it between, data took half as long again. Raises Failure.
    """
    problem = ""
    for address in random.sample(config["members"], len(config["members"])):
        target = web.target_of(f"https://{address}/minio/health/cluster/read", ca_file)
        try:
            with web.request(*target, timeout=10) as answer:
                if answer.status == 200:
                    now = email.utils.parsedate_to_datetime(answer.headers["Date"]).timestamp()
                    return {**config, "endpoint": f"https://{address}"}, now
                problem = f"{address} answers {answer.status}"
        except web.FAILURES as exc:
            problem = f"{address}: {exc}"
    raise Failure("GONE", f"No member of MinIO can read all objects; the next backup tries again. The last one, {problem}")


def clock(config: Json, ca_file: str) -> float:
    """The time that the servers have, in seconds since the epoch."""
    return reach(config, ca_file)[1]


def connect(config: Json, ca_file: str) -> s3.Client:
    return s3.Client(reach(config, ca_file)[0], ca_file)


def enter(config: Json, ca_file: str, number: int, entry: str, _oldest: int) -> None:
    headers, body = {"content-length": str(len(entry))}, io.BytesIO(entry.encode())
    connect(config, ca_file).read(s3.Request("PUT", f"{config['ledger']}/{number}", headers=headers, body=body))


def buckets_of(config: Json, ca_file: str) -> list[str]:
    """Those of removed applications count until somebody deletes them. `discover` finds those that `*` stands for."""
    found = list(config["buckets"])
    for bucket in sorted(set(config.get("former", ())) - {*found, "*"}):
        try:
            connect(config, ca_file).read(s3.Request("GET", bucket, {"location": ""}))
            found.append(bucket)
        except s3.Refused as exc:
            if exc.status != 404:
                raise
    return found


def discover(config: Json, ca_file: str, previous: Json) -> Json:
    """For the manifest: the settings of each `discovered` bucket, and those that were `deleted` since `previous`."""
    before = previous.get("discovered", {})
    server = connect(config, ca_file)
    present = discovered.names_at(server)
    found = {name: discovered.settings_of(server, name) for name in discovered.chosen(config, present)}
    return {"discovered": found, "deleted": sorted(before.keys() - present)}


def unversioned(config: Json, settings: Json) -> list[str]:
    """`settings` has those of the discovered buckets."""
    return [*config["unversioned"], *(name for name in settings if "versioning" not in settings[name])]


def marked(config: Json, ca_file: str, cut: Cut) -> float:
    """Returns the time of the cut, once the writes from before it have ended. A listing has it in milliseconds."""
    server = connect(config, ca_file)
    server.head(f"{config['ledger']}/{MARK}")
    with cut.taken():
        put = s3.Request("PUT", f"{config['ledger']}/{MARK}", headers={"content-length": "1"}, body=io.BytesIO(b"0"))
        server.read(put)
        settled = time.monotonic() + SETTLED
    moment = max(version.modified for version in server.versions(config["ledger"], MARK))
    time.sleep(max(settled - time.monotonic(), 0))
    return moment


def collect(config: Json, ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    """`unreadable` has, by bucket, the keys that the server would not give. They do not stop the backup of the others."""
    cut = Cut.of(config)
    moment = marked(config, ca_file, cut) if cut.meeting else int(now - SETTLED)
    manifest: Json = {"indexed": True, "buckets": {}, "unreadable": {}, "from": moment, "to": moment}
    manifest.update(discover(config, ca_file, previous or {}))
    without_versions = unversioned(config, manifest["discovered"])
    for bucket in dict.fromkeys([*buckets_of(config, ca_file), *manifest["discovered"], config["ledger"]]):
        # Without versions, an object that was overwritten since would be in no listing of that moment.
        until = math.inf if bucket in without_versions else moment
        try:
            with contextlib.closing(Index(home, bucket)) as index:
                unreadable = fetch.fetch(connect(config, ca_file), index, until)
                if until != moment and bucket != config["ledger"] and index.has_changed_since(moment):
                    manifest.setdefault("inexact", []).append(bucket)
        except s3.Refused as exc:
            if exc.status != 404 or bucket not in manifest["discovered"]:
                raise
            del manifest["discovered"][bucket]
            manifest["deleted"].append(bucket)
            continue
        except sqlite3.DatabaseError as exc:
            if isinstance(exc, sqlite3.OperationalError):  # such as a full disk
                raise
            minio_index.file_of(home, bucket).unlink()
            raise Failure("TRUNCATED", f"The index of {bucket}: {exc}. The next backup reads the bucket again.") from exc
        manifest["buckets"][bucket] = sizes(home / bucket)
        if unreadable:
            manifest["unreadable"][bucket] = list(unreadable)
            first = next(iter(unreadable.values()))
            manifest["failed"] = f"SKIPPED: {len(unreadable)} objects of {bucket} were left out. The first: {first}"
    return manifest


def names_of(manifest: Json) -> list[str]:
    return list(manifest["buckets"])


def tidy(home: pathlib.Path, manifest: Json | None) -> None:
    """A discovered bucket leaves the set when it is deleted. Any other one stays until a person removes it."""
    for bucket in (manifest or {}).get("deleted", ()):
        minio_index.file_of(home, bucket).unlink(missing_ok=True)
        for folder in (home / bucket, home / ".other" / bucket):
            shutil.rmtree(folder, ignore_errors=True)


def check(home: pathlib.Path, manifest: Json) -> None:
    """Without its index, a bucket would seem to be empty. The objects are checked as they are copied."""
    for bucket in manifest["buckets"] if manifest.get("indexed") else ():
        file = minio_index.file_of(home, bucket)
        if not file.is_file() or not file.stat().st_size:
            raise Failure("TRUNCATED", f"The index of the bucket {bucket} is not there.")


def copy_files(config: Json, ca_file: str, home: pathlib.Path, manifest: Json, bucket: str) -> list[str]:
    """Restore a bucket that has no index. Returns the damage."""
    found, wanted = sizes(home / bucket), manifest["buckets"][bucket]
    verb = "sync" if found == wanted else "copy"  # a lost file must not delete its object
    rclone(config, ca_file, verb, str(home / bucket), f"p:{bucket}", "--fast-list", "--transfers=4")
    if found == wanted:
        return []
    return [f"TRUNCATED: {found['objects']} objects of {found['bytes']} bytes, not {wanted['objects']} of {wanted['bytes']}"]


def fitting_copies(
    stack: contextlib.ExitStack,
    config: Json,
    server: s3.Client,
    home: pathlib.Path,
    buckets: list[str],
) -> dict[str, Copy]:
    """Compare the buckets with the server's. Raises Failure if it has no room for the differences."""
    copies, needed = {}, 0
    for bucket in buckets:
        index = stack.enter_context(contextlib.closing(Index(home, bucket)))
        versioned = bucket not in config["unversioned"]
        if bucket not in config.get("absent", ()):
            index.read_listing(server)
        # Without versions, what clients write during the restore would be in no backup.
        copies[bucket] = Copy(server, index, math.inf if versioned else config.get("saved_until", math.inf))
        needed += copies[bucket].growth(versioned)
    if needed > (free := server.free_bytes()):
        lack = f"The restore needs {needed >> 20} MiB, and {free >> 20} MiB are free."
        raise Failure("NO_ROOM", f"MinIO was not changed. {lack}")
    return copies


def copy_buckets(config: Json, ca_file: str, home: pathlib.Path, buckets: list[str]) -> tuple[dict[str, str], list[str]]:
    """Make the buckets at `endpoint` what they were. Returns a finding for each damaged one, and notes. Raises Failure."""
    manifest, server = read(home / "manifest.json") or {}, s3.Client(config, ca_file)
    if not manifest.get("indexed"):
        return findings({bucket: copy_files(config, ca_file, home, manifest, bucket) for bucket in buckets}), []
    with contextlib.ExitStack() as stack:
        copies, notes = fitting_copies(stack, config, server, home, buckets), []
        for bucket, copy in copies.items():
            copy.put_all()
            if bucket != config["ledger"]:  # its entries expire by themselves
                copy.delete_others(manifest["unreadable"].get(bucket, ()))
            if copy.kept:
                notes.append(f"{len(copy.kept)} objects of {bucket} were written during the restore and stay, such as {copy.kept[0]!r}")
    return findings({bucket: copy.damaged for bucket, copy in copies.items()}), notes


def findings(damage: dict[str, list[str]]) -> dict[str, str]:
    return {bucket: f"bucket {bucket}: {found[0]} (1 of {len(found)} findings)" for bucket, found in damage.items() if found}


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    """A server of its own with all buckets. It is filled by the code of `bring`, so a drill needs no further dry run."""
    options = [f"--env=MINIO_ROOT_USER={USER}", "--env=MINIO_ROOT_PASSWORD_FILE=/key", "--volume=/data", "--memory=1g"]
    address = scratch.start("minio", config["image"], "server", "/data", options=options, entrypoint="minio")
    server = {**config, "endpoint": f"http://{address}:9000", "access_key": USER, "secret_key": scratch.password}
    wait("the throw-away MinIO answers", lambda: web.answers(address, 9000, "/minio/health/cluster"))
    demand_engine_space(sum(bucket["bytes"] for bucket in manifest["buckets"].values()), "The throw-away MinIO")
    damaged = {}
    for bucket in manifest["buckets"]:
        try:
            discovered.provide(s3.Client(server, ""), bucket, manifest.get("discovered", {}).get(bucket, {}))
            damaged.update(copy_buckets(server, "", home, [bucket])[0])
            if not manifest.get("indexed"):
                rclone(server, "", "check", str(home / bucket), f"p:{bucket}", "--one-way")  # sizes and hashes
        except (Failure, sqlite3.DatabaseError) as exc:
            damaged[bucket] = f"bucket {bucket}: {exc}"
    entries = [path.read_text(encoding="utf-8", errors="replace") for path in (home / config["ledger"]).iterdir()]
    return Revived(address, [], entries, damaged=damaged, repaired=(manifest["failed"],) if "failed" in manifest else ())


def restorable_buckets(config: Json, ca_file: str, manifest: Json, only: str) -> tuple[list[str], list[str]]:
    """All of them, and those that the inventory does not name. Raises Failure if `only` is none of them."""
    backed_up = manifest["buckets"]
    unnamed = discovered.chosen(config, backed_up)
    there = [bucket for bucket in dict.fromkeys([*buckets_of(config, ca_file), *unnamed]) if bucket in backed_up]
    if only and only not in there:
        raise Failure("NOT_THERE", f"The backup has no bucket {only!r}; it has {', '.join(there)}.")
    return there, unnamed


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    revived: Revived,
    login: Json,
    only: str,
) -> t.Iterator[t.Callable[[], list[str]]]:
    """The objects wait in files, since S3 cannot rename. The exchange copies only those that differ."""
    manifest = read(home / "manifest.json") or {}
    there, unnamed = restorable_buckets(config, ca_file, manifest, only)
    target = {**reach(config, ca_file)[0], **login}
    server, buckets = s3.Client(target, ca_file), [only] if only else [*there, config["ledger"]]
    # The restore creates those that are absent.
    target["absent"] = set(unnamed) - set(discovered.names_at(server))
    for bucket in set(unnamed).intersection(buckets) - target["absent"]:
        target["unversioned"] = unversioned(target, {bucket: discovered.settings_of(server, bucket)})
    if manifest.get("indexed"):
        with contextlib.ExitStack() as stack:
            fitting_copies(stack, target, server, home, buckets)
    yield lambda: bring(config, ca_file, home, revived, login, only)


def bring(config: Json, ca_file: str, home: pathlib.Path, revived: Revived, login: Json, only: str) -> list[str]:
    """Make the buckets what they were, the ledger's too, or the one that `only` names. With versioning, what is replaced or removed stays as an older version.

    A bucket that is younger than the backup stays as it is.
    """
    manifest = read(home / "manifest.json") or {}
    backed_up, settings = manifest["buckets"], manifest.get("discovered", {})
    there, unnamed = restorable_buckets(config, ca_file, manifest, only)
    target = {**reach(config, ca_file)[0], **login}
    for bucket in unnamed:
        if only in ("", bucket):
            server = s3.Client(target, ca_file)
            discovered.provide(server, bucket, settings.get(bucket, {}))
            target["unversioned"] = unversioned(target, {bucket: discovered.settings_of(server, bucket)})
    damaged, notes = copy_buckets(target, ca_file, home, [only] if only else [*there, config["ledger"]])
    if unexpected := [finding for bucket, finding in damaged.items() if bucket not in revived.damaged]:
        raise Failure("FAILED", f"MinIO is partly restored. {'; '.join(unexpected)}")
    for bucket in () if only else sorted(backed_up.keys() - {*there, config["ledger"]}):
        notes.append(f"The bucket {bucket} is left out, because no application has it. restore_beside.yml shows it")
    return notes
