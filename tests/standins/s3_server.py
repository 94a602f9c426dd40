# SPDX-License-Identifier: GPL-3.0-or-later
"""SeaweedFS as an S3 provider outside the platform."""

from __future__ import annotations

import contextlib
import json
import pathlib
import socket
import subprocess
import time
import typing as t

from authority import Leaf
from downloads import from_conda
from ports import free_ports

PACKAGE = "seaweedfs=4.18"
ACCESS_KEY, SECRET_KEY = "outside-access-key", "Outside/secret+key=1"


def weed() -> pathlib.Path:
    """The program, fetched once."""
    return from_conda(PACKAGE) / "weed"


def arguments(folder: pathlib.Path, address: str, leaf: Leaf | None = None) -> list[str]:
    """For a server with its data in the folder. With a certificate it speaks only TLS."""
    keys = [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}]
    user = {"name": "user", "credentials": keys, "actions": ["Admin", "Read", "Write", "List", "Tagging"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [user]}))
    found = ["server", f"-dir={folder}", f"-ip={address}", f"-ip.bind={address}", "-master.telemetry=false"]
    found += ["-master.volumeSizeLimitMB=64", "-volume.max=100", "-master.raftHashicorp", "-master.electionTimeout=1s"]
    found += ["-s3", f"-s3.config={folder}/s3.json", "-s3.port.iceberg=0"]
    return found + ([f"-s3.cert.file={leaf.certificate}", f"-s3.key.file={leaf.key}"] if leaf else [])


def wait_for_port(address: str, port: int) -> None:
    deadline = time.monotonic() + 120
    while True:
        with contextlib.suppress(OSError), socket.create_connection((address, port), 2):
            return
        assert time.monotonic() < deadline, f"nothing listens on {address}:{port}"
        time.sleep(0.3)


@contextlib.contextmanager
def on_loopback(folder: pathlib.Path, leaf: Leaf) -> t.Iterator[str]:
    """Yields the endpoint's URL."""
    command, ports = [str(weed()), *arguments(folder, "127.0.0.1", leaf)], list(free_ports(8))
    for number, part in enumerate(("s3", "master", "volume", "filer")):
        command += [f"-{part}.port={ports[number]}", f"-{part}.port.grpc={ports[number + 4]}"]
    with open(folder / "log", "wb") as log, subprocess.Popen(command, cwd=folder, stdout=log, stderr=log) as process:
        try:
            wait_for_port("127.0.0.1", ports[0])
            yield f"https://127.0.0.1:{ports[0]}"
        finally:
            process.kill()
