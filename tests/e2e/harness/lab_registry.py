# SPDX-License-Identifier: GPL-3.0-or-later
"""A registry outside the platform, on the lab's network. It has no TLS and no login."""

import contextlib

from plays import write_files

from harness import app_images, support
from harness.lab_hosts import docker

CONFIG = "{version: 0.1, storage: {filesystem: {rootdirectory: /srv}}, http: {addr: ':5000'}}"
SERVE = 'echo "$0" >/config.yml; exec timeout 3h docker-registry serve /config.yml'


class Registry:
    def __init__(self, address):
        self.address = address
        # For the inventory.
        self.variables = {"docker_daemon_options": {"insecure-registries": [address]}}

    def publish(self, name, source):
        options = "--dest-tls-verify=false", "--retry-times=3"
        app_images.run("skopeo", "copy", *options, source, f"docker://{self.address}/{name}", no_proxy="*")

    def trust(self, home):
        settings = f'[[registry]]\nlocation = "{self.address}"\ninsecure = true\n'
        write_files(home, {".config/containers/registries.conf": settings})


@contextlib.contextmanager
def started(number):
    """``number`` is the last one of its address."""
    options = "--detach", "--rm", f"--network={support.LAB}", f"--ip=198.18.0.{number}", "--entrypoint=sh"
    container = docker("run", *options, f"{support.LAB}/host:latest", "-c", SERVE, CONFIG).strip()
    try:
        yield Registry(f"198.18.0.{number}:5000")
    finally:
        docker("rm", "--force", "--volumes", container)
