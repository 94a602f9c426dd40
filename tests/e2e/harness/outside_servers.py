# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers of a provider: containers on lab addresses that belong to no platform."""

from __future__ import annotations

import contextlib
import os

import s3_server

from harness import app_images, support
from harness.lab_hosts import docker

MINIO_PASSWORD = "password-of-the-old-minio"
START_POSTGRESQL = """
initdb --username=postgres --auth-local=trust /tmp/data
printf 'local all all trust\\nhostssl all all all scram-sha-256\\n' > /tmp/data/pg_hba.conf
install -m 0600 /server.key /server.crt /tmp/data
exec postgres -D /tmp/data -k /tmp -c ssl=on -c 'listen_addresses=*'
"""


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


def minio(address, leaf):
    """One node, since the platform's own MinIO needs three hosts."""
    options = [f"--volume={leaf.certificate}:/certs/public.crt:ro", f"--volume={leaf.key}:/certs/private.key:ro"]
    options += ["--env=MINIO_ROOT_USER=platform-root", f"--env=MINIO_ROOT_PASSWORD={MINIO_PASSWORD}"]
    options += ["--env=MINIO_UPDATE=off", f"{support.LAB}/minio:latest"]
    return container(address, 9000, *options, "server", "--certs-dir=/certs", "/data")


def postgresql(address, leaf):
    """It accepts only TLS and passwords."""
    options = [f"--volume={leaf.certificate}:/server.crt:ro", f"--volume={leaf.key}:/server.key:ro"]
    return container(address, 5432, *options, app_images.build("postgresql:1"), "sh", "-ec", START_POSTGRESQL)
