# SPDX-License-Identifier: GPL-3.0-or-later
"""MinIO: the buckets as they were at one moment, by rclone. Only what changed is fetched; the snapshots keep the older states.

A table of several Parquet files, or of Delta, is consistent: all buckets are listed as of the same moment (`--s3-version-at`), whatever is written meanwhile.
A bucket without versions is taken as it is when its turn comes.
"""

from __future__ import annotations

import email.utils
import os
import pathlib
import random
import ssl
import subprocess
import time
import urllib.request

from .containers import Revived, Scratch, answers, wait
from .settings import Failure, Json

# Seconds for writes that began before the moment and end after it.
SETTLED = 2.0
REPLAYS = False
USER = "restored"  # at the throw-away server
REACHED = f"http://{{address}}:9000, access key {USER}"


def rclone(config: Json, ca_file: str, *arguments: str, text: str | None = None) -> str:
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
    done = subprocess.run(["rclone", *arguments, *options], env=environment, input=text, capture_output=True, text=True, check=False)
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
    trust, problem = ssl.create_default_context(cafile=ca_file), ""
    for address in random.sample(config["members"], len(config["members"])):
        try:
            with urllib.request.urlopen(f"https://{address}/minio/health/cluster/read", timeout=10, context=trust) as answer:
                return {**config, "endpoint": f"https://{address}"}, email.utils.parsedate_to_datetime(answer.headers["Date"]).timestamp()
        except OSError as exc:
            problem = f"{address}: {exc}"
    raise Failure("GONE", f"No member of MinIO can read all objects; the next backup tries again. The last one, {problem}")


def clock(config: Json, ca_file: str) -> float:
    """The time that the servers have, in seconds since the epoch."""
    return reach(config, ca_file)[1]


def enter(config: Json, ca_file: str, number: int, entry: str) -> None:
    rclone(reach(config, ca_file)[0], ca_file, "rcat", f"p:{config['ledger']}/{number}", text=entry)


def collect(config: Json, ca_file: str, home: pathlib.Path, _previous: Json | None, now: float) -> Json:
    moment = now - SETTLED
    at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))
    for bucket in [*config["buckets"], config["ledger"]]:
        (home / bucket).mkdir(exist_ok=True)
        # Without versions, an object that was overwritten since would be in no listing of that moment. Names as they are, as rclone sorts versions and what
        # marks them as deleted by what it is told: encoded, a name with an accent is sorted wrong, and what was deleted is listed.
        versions = [] if bucket in config["unversioned"] else [f"--s3-version-at={at}", "--s3-list-url-encode=false"]
        server, _time = reach(config, ca_file)
        # MinIO compares what it reads with its hashes, and TLS what is sent: a third time, by rclone, would take a fifth more time.
        options = ["--fast-list", "--transfers=2", "--checkers=4", "--ignore-checksum", *versions]
        rclone(server, ca_file, "sync", f"p:{bucket}", str(home / bucket), *options)
    return {"buckets": {bucket: sizes(home / bucket) for bucket in [*config["buckets"], config["ledger"]]}, "from": int(moment), "to": int(moment)}


def tidy(_home: pathlib.Path, _manifest: Json | None) -> None:
    """rclone has removed what is no longer in a bucket. A bucket that is no longer backed up stays until a person removes it."""


def check(home: pathlib.Path, manifest: Json) -> None:
    for bucket, wanted in manifest["buckets"].items():
        if (found := sizes(home / bucket)) != wanted:
            raise Failure(
                "TRUNCATED", f"Bucket {bucket} has {found['objects']} objects of {found['bytes']} bytes, not {wanted['objects']} of {wanted['bytes']}."
            )


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    """A server of its own with all buckets."""
    options = [f"--env=MINIO_ROOT_USER={USER}", "--env=MINIO_ROOT_PASSWORD_FILE=/key", "--volume=/data", "--memory=1g"]
    address = scratch.start("minio", config["image"], "server", "/data", options=options, entrypoint="minio")
    server = {**config, "endpoint": f"http://{address}:9000", "access_key": USER, "secret_key": scratch.password, "may_create": True}
    wait("the throw-away MinIO answers", lambda: answers(f"http://{address}:9000/minio/health/ready"))
    wrong = []
    for bucket in manifest["buckets"]:
        rclone(server, "", "mkdir", f"p:{bucket}")
        rclone(server, "", "copy", str(home / bucket), f"p:{bucket}", "--transfers=4")
        try:
            rclone(server, "", "check", str(home / bucket), f"p:{bucket}", "--one-way")  # sizes and hashes
        except Failure as exc:
            wrong.append(f"bucket {bucket}: {exc}")
    return Revived(address, wrong, [path.read_text(encoding="utf-8") for path in (home / config["ledger"]).iterdir()])


def bring(config: Json, ca_file: str, home: pathlib.Path, _revived: Revived, login: Json, only: str) -> None:
    """Make the buckets what they were, the ledger's too, or the one that `only` names. With versioning, what is replaced or removed stays as an older version.

    A bucket that is younger than the backup stays as it is.
    """
    there = [bucket for bucket in config["buckets"] if (home / bucket).is_dir()]
    if only and only not in there:
        raise Failure("NOT_THERE", f"The backup has no bucket {only!r}; it has {', '.join(there)}.")
    for bucket in [only] if only else [*there, config["ledger"]]:
        rclone({**reach(config, ca_file)[0], **login}, ca_file, "sync", str(home / bucket), f"p:{bucket}", "--fast-list", "--transfers=4")
