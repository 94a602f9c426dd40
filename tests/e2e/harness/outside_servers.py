# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers of a provider: containers on lab addresses that belong to no platform."""

from __future__ import annotations

import contextlib
import os

import s3_server

from harness import support
from harness.lab_hosts import docker


@contextlib.contextmanager
def container(address, port, *arguments):
    identity = docker("create", f"--network={support.LAB}", f"--ip={address}", *arguments).strip()
    try:
        docker("start", identity)
        s3_server.wait_for_port(address, port)
        yield identity
    finally:
        docker("rm", "--force", "--volumes", identity)


def s3(address, authority):
    """SeaweedFS with TLS on port 8333. Its data is in the authority's directory."""
    folder, weed = authority.directory, s3_server.weed()
    options = [f"--volume={folder}:{folder}", f"--volume={weed}:/weed:ro", f"--user={os.getuid()}", "--entrypoint=/weed"]
    # SeaweedFS 4.18 can spin on all processors while it has no request.
    options.append("--cpus=0.2")
    arguments = s3_server.arguments(folder, address, authority.leaf(address))
    return container(address, 8333, *options, f"{support.LAB}/minio:latest", *arguments)
