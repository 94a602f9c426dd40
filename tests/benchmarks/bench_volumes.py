#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times the transfer of a volume on loopback, beside a local rsync. restic's part is left out. Run it as root.

tests/benchmarks/bench_volumes.py FILES KIB_EACH
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import typing as t

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / ".ansible/collections"), str(ROOT / "tests/standins")]

from authority import Authority  # noqa: E402
from volume_hosts import CLIENT, PASSWORD, VolumeHost  # noqa: E402

from ansible_collections.novacorrente.platform.programs.backup_base.containers import Revived  # noqa: E402
from ansible_collections.novacorrente.platform.programs.volumes import backup as volumes  # noqa: E402


@contextlib.contextmanager
def timed(name: str) -> t.Iterator[None]:
    began = time.monotonic()
    yield
    peak = max(resource.getrusage(who).ru_maxrss for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    print(f"{name}: {time.monotonic() - began:.1f} s; largest process so far: {peak >> 10} MiB")


def measure(host: VolumeHost, home: pathlib.Path, files: int, kib: int) -> None:
    for number in range(files):
        host.write(f"uploads/{number // 500}/{number}", "").write_bytes(os.urandom(kib << 10))
    with timed("local rsync, without TLS"):
        subprocess.run(["rsync", "-aHAXS", host.data / "uploads", home], check=True)
    shutil.rmtree(home / "uploads")
    leaf, ca_file = host.authority.leaf(*CLIENT), str(host.authority.file)
    login = {"certificate": str(leaf.certificate), "key": str(leaf.key)}
    config = {"agents": {"one": host.address}, "apps": {"shop": ["one"]}, **login}
    manifest = None
    for name in ("first backup", "backup without changes"):
        with timed(name):
            manifest = volumes.collect(config, ca_file, home, manifest, time.time())
        if manifest["failed"]:
            sys.exit(manifest["failed"])
    (home / "manifest.json").write_text(json.dumps(manifest))
    staged = volumes.staged(config, ca_file, home, Revived("", [], []), {"password": PASSWORD}, "")
    with timed("restore"), staged as exchange:
        exchange()


def main() -> None:
    if len(sys.argv) != 3 or not all(word.isdecimal() for word in sys.argv[1:]):
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        with VolumeHost(folder / "host", Authority(folder)).serving() as host:
            measure(host, folder / "set", int(sys.argv[1]), int(sys.argv[2]))


if __name__ == "__main__":
    main()
