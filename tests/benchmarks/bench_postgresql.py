#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a first backup of PostgreSQL and its restore, beside the same job by hand, on one member on loopback.

    tests/benchmarks/bench_postgresql.py [GB ...]     0.6 and 6 by default; it takes five times the largest size on disk

By hand, a backup is pg_basebackup and restic. A restore is restic and a start of the server, and checks nothing.
tests/standins/postgresql_servers.py says what this needs. Prints Markdown.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import typing as t

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/standins"), str(ROOT / ".ansible/collections"), str(ROOT / "cli")]
import postgresql_servers as servers  # noqa: E402
from postgresql_backups import Backups, ask, cluster  # noqa: E402

ROWS_PER_GB = 490_000
START = "chmod 700 /set && pg_ctl start -D /set -t 600 -o \"--config_file=/dev/null --hba_file=/set/pg_hba.conf -h '' -k /tmp\""


@contextlib.contextmanager
def timed(seconds: dict[str, float], name: str) -> t.Iterator[None]:
    os.sync()
    began = time.monotonic()
    yield
    os.sync()
    seconds[name] = time.monotonic() - began


def in_image(data: pathlib.Path, *command: str) -> None:
    options = ["--rm", "--network=host", f"--volume={data}:/set", "--env=PGPASSWORD", servers.IMAGE]
    environment = {**os.environ, "PGPASSWORD": servers.SECRETS["backup_postgresql_password"]}
    subprocess.run(["docker", "run", *options, *command], env=environment, stdout=subprocess.DEVNULL, check=True)


def by_hand(home: pathlib.Path, seconds: dict[str, float]) -> None:
    data = home / "data"
    data.mkdir(parents=True)
    os.chown(data, 10050, 10050)

    def restic(*words: str) -> None:
        environment = {**os.environ, "RESTIC_PASSWORD": "bench", "RESTIC_REPOSITORY": str(home / "repository")}
        subprocess.run(["restic", "--quiet", "--no-cache", *words], env=environment, check=True)

    with timed(seconds, "backup by hand"):
        source = f"host={servers.MEMBERS['pg1']} port={servers.PORTS['server']} user=backup sslmode=require"
        in_image(data, "pg_basebackup", "--pgdata=/set", "--checkpoint=fast", f"--dbname={source}")
        restic("init")
        restic("backup", str(data))
    shutil.rmtree(data)
    with timed(seconds, "restore by hand"):
        restic("restore", "latest", "--target=/")
        in_image(data, "sh", "-c", START)
    shutil.rmtree(home)


def measure(platform: servers.Platform, home: pathlib.Path, gigabytes: float) -> None:
    rows = f"generate_series(1, {int(gigabytes * ROWS_PER_GB)}) AS id"
    table = f"CREATE TABLE large AS SELECT id, repeat(md5(id::text), 60) AS words FROM {rows}"
    ask(platform.url("session"), "DROP TABLE IF EXISTS large", table, "CREATE INDEX ON large (id)")
    platform.sql("VACUUM FREEZE")
    platform.sql("CHECKPOINT")
    seconds: dict[str, float] = {}
    by_hand(home / "by-hand", seconds)
    backups = Backups(platform, home)
    with backups.collector():
        backups.run("ledger")
        with timed(seconds, "backup"):
            memory = backups.run("run")["postgresql"]["memory"]
        with timed(seconds, "restore"):
            phases = backups.restore()["phases"]
    for job, detail in (("backup", f"{memory >> 20} MiB of memory"), ("restore", str(phases))):
        ours, theirs = seconds[job], seconds[f"{job} by hand"]
        print(f"| {job} of {gigabytes:g} GB | {theirs:.1f} s | {ours:.1f} s | {ours / theirs:.2f} | {detail} |", flush=True)


def main() -> None:
    if not servers.IMAGE:
        sys.exit("Set POSTGRESQL_TEST_IMAGE to an image of images/postgresql.")
    print("| job | by hand | platform-backup | ratio | |\n|---|--:|--:|--:|---|")
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, cluster(pathlib.Path(folder), members=1) as platform:
        for size in sys.argv[1:] or ["0.6", "6"]:
            with tempfile.TemporaryDirectory(dir=folder) as home:
                measure(platform, pathlib.Path(home), float(size))


if __name__ == "__main__":
    main()
