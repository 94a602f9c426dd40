# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, starts and removes the lab's hosts and their network, with the Python package docker.

Private to this collection.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import os
import pathlib
import subprocess
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._lab import hosts

try:
    from docker.client import DockerClient
    from docker.errors import APIError, DockerException, NotFound
except ImportError:
    HAS_DOCKER = False
else:
    HAS_DOCKER = True

REMOVAL_ATTEMPTS = 4
PARALLEL_REQUESTS = 16
FREEZER = pathlib.Path("/sys/fs/cgroup/freezer")
HOST_KEY = "/etc/ssh/ssh_host_ed25519_key.pub"
WAIT_FOR_SSH = f"until [ -s {HOST_KEY} ] && systemctl is-active --quiet ssh; do sleep 0.2; done; cat {HOST_KEY}"

Result = t.TypeVar("Result")


class LabError(Exception):
    """The message says what to do."""


def for_each(names: t.Collection[str], work: t.Callable[[str], Result]) -> dict[str, Result]:
    with concurrent.futures.ThreadPoolExecutor(PARALLEL_REQUESTS) as pool:
        return dict(zip(names, pool.map(work, names), strict=True))


def thaw() -> None:
    """With cgroup v1, a paused container inside a host never sees the signal that ends the host."""
    for folder, _folders, _files in os.walk(FREEZER):
        state = pathlib.Path(folder, "freezer.state")
        with contextlib.suppress(OSError):
            if state.read_text().strip() != "THAWED":
                state.write_text("THAWED")


def routes_into(subnet: str) -> list[str]:
    routes = []
    for relation in ("root", "match"):
        command = ["ip", "-4", "-o", "route", "show", relation, subnet]
        routes += subprocess.run(command, capture_output=True, text=True, check=False).stdout.splitlines()
    return routes


@contextlib.contextmanager
def connected(address: str, name: str) -> t.Iterator[LabEngine]:
    """``name`` is the lab's. Every error of the engine becomes a LabError."""
    if not HAS_DOCKER:
        raise LabError("The lab needs the Python package docker on the controller. Run `make setup`.")
    try:
        environment = {**os.environ, "DOCKER_HOST": address}
        client = DockerClient.from_env(environment=environment, timeout=300, max_pool_size=PARALLEL_REQUESTS)
        with contextlib.closing(client):
            yield LabEngine(client.api, name)
    except (DockerException, OSError) as error:
        raise LabError(f"A request to the Docker engine at {address} failed: {error}") from None


class LabEngine:
    def __init__(self, api: t.Any, name: str) -> None:
        self.api = api
        self.name = name

    def machine(self, image: str) -> hosts.Machine:
        try:
            image_id = self.api.inspect_image(image)["Id"]
        except NotFound:
            raise LabError(f"The engine has no image {image}. Build it with `tools/images.py host`.") from None
        return hosts.Machine(image_id, str(self.api.info().get("CgroupVersion")) == "2")

    def containers(self) -> list[hosts.Listed]:
        return list(self.api.containers(all=True, filters={"label": f"{hosts.LAB}={self.name}"}))

    def networks(self) -> list[hosts.Listed]:
        """The engine's filter also matches a part of a name."""
        return [network for network in self.api.networks(names=[self.name]) if network["Name"] == self.name]

    def remove(self, containers: t.Collection[str]) -> None:
        if containers:
            thaw()
            for_each(containers, self.remove_one)

    def remove_one(self, container: str) -> None:
        """An engine under load may report that a host did not end in time, and remove it at the next request."""
        for attempt in range(1, REMOVAL_ATTEMPTS + 1):
            try:
                self.api.remove_container(container, v=True, force=True)
                return
            except NotFound:
                return
            except APIError:
                if attempt == REMOVAL_ATTEMPTS:
                    raise
                time.sleep(5)

    def remove_network(self) -> None:
        for network in self.networks():
            for container in self.api.inspect_network(network["Id"])["Containers"] or ():
                self.api.disconnect_container_from_network(container, network["Id"], force=True)
            self.api.remove_network(network["Id"])

    def create_network(self, lab: hosts.Lab) -> None:
        self.remove_network()
        if others := hosts.conflicts(lab, routes_into(lab.subnet)):
            raise LabError(
                f"lab_subnet is {lab.subnet}, but this machine already routes {'; '.join(others)}. "
                "Choose a free /24 network, for example -e lab_subnet=198.18.7.0/24."
            )
        self.api.create_network(
            lab.name,
            driver="bridge",
            options={"com.docker.network.bridge.name": lab.bridge},
            ipam={"Driver": "default", "Config": [{"Subnet": lab.subnet, "Gateway": lab.address(1)}]},
            labels={hosts.LAB: lab.name, hosts.NETWORK: lab.network},
            check_duplicate=True,
        )

    def create(self, arguments: dict[str, t.Any]) -> None:
        """Create a host. An engine that lacks a capability, as inside a container, may refuse to drop it."""
        try:
            self.api.create_container(**arguments)
        except APIError as error:
            if "invalid CapDrop: capability not supported" not in str(error):
                raise
            self.api.create_container(**{**arguments, "host_config": {**arguments["host_config"], "CapDrop": []}})

    def boot(self, lab: hosts.Lab, machine: hosts.Machine, plan: hosts.Plan, seconds: int) -> dict[str, str]:
        """Create and start what the plan names. Returns the SSH key of every host, once it accepts logins."""

        def boot_one(host: str) -> str:
            if host in plan.create:
                self.create(hosts.create_arguments(lab, machine, host))
            if host in plan.create or host in plan.start:
                self.api.start(lab.container(host))
            return self.host_key(lab.container(host), seconds)

        return for_each(lab.hosts, boot_one)

    def host_key(self, container: str, seconds: int) -> str:
        command = self.api.exec_create(container, ["timeout", str(seconds), "sh", "-c", WAIT_FOR_SSH], stderr=False)
        words = self.api.exec_start(command).decode().split()
        if len(words) < 2:
            raise LabError(f"SSH on {container} did not start within {seconds} s. See `docker logs {container}`.")
        return " ".join(words[:2])
