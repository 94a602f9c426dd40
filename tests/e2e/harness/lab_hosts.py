# SPDX-License-Identifier: GPL-3.0-or-later
"""Fresh hosts in the lab, for tests that cannot use the converged ones."""

from __future__ import annotations

import contextlib
import fcntl
import json
import pathlib
import shutil
import subprocess
import typing as t

import yaml

from harness import lab_images, support

VAULT = "group_vars/all/vault.yml"
# The last number of each address.
DEMO = {"node1": 201, "node2": 202, "node3": 203}
NINE = yaml.safe_load((support.REPO / "roles/lab/defaults/main.yml").read_text())["lab_hosts"]
# The cluster that may run beside the demo.
DEMO_NODE = {"cluster1": 234}
SHARED = {*DEMO, *DEMO_NODE, *NINE}
# This machine, as the hosts see it.
CONTROLLER = "198.18.0.1"
IMAGES = {"debian12": "host-debian12", "debian13": "host", "stock": "stock-machine"}


def docker(*arguments: str, timeout: float = 300) -> str:
    return subprocess.run(["docker", *arguments], capture_output=True, text=True, check=True, timeout=timeout).stdout


def present() -> dict[str, str]:
    """The hosts that exist, each with the checkout that made it."""
    labels = '{{.Label "novacorrente_lab_host"}} {{.Label "novacorrente_lab_checkout"}}'
    return dict(line.split(" ", 1) for line in docker("ps", "--all", f"--filter=label=novacorrente_lab={support.LAB}", f"--format={labels}").splitlines())


def release_containers(host: str) -> set[str]:
    """The ids of the containers that Compose runs on a host. The clients of scheduled backups come and go."""
    listing = "docker", "ps", "--quiet", "--filter=label=com.docker.compose.project"
    return set(docker("exec", f"{support.LAB}-{host}", *listing).split())


def remove(names: t.Iterable[str]) -> None:
    there = present().keys() & set(names)
    if there:
        docker("rm", "--force", "--volumes", *(f"{support.LAB}-{name}" for name in there))


@contextlib.contextmanager
def outsider() -> t.Iterator[str]:
    """A container with Python on the lab's network, whose address no inventory knows."""
    options = ("--detach", "--rm", f"--network={support.LAB}", "--entrypoint=sleep")
    made = docker("run", *options, f"{support.LAB}/host:latest", "1800").strip()
    try:
        yield made
    finally:
        docker("rm", "--force", "--volumes", made)


def play(hosts: t.Mapping[str, int], **variables: t.Any) -> None:
    given = json.dumps({"lab_hosts": dict(hosts), "lab_add_only": True, **variables})
    support.succeed("more-hosts", "-e", given, playbook="playbooks/lab.yml", inventory=pathlib.Path("localhost,"))


def prepare() -> None:
    """Make the hosts' image, and the lab's SSH key and secrets if this checkout has none."""
    lab_images.entries()
    with (support.REPO / ".cache" / "lab.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not ((support.REPO / ".lab" / "id").exists() and (support.LAB_INVENTORY / VAULT).exists()):
            play({})


def add(hosts: t.Mapping[str, int], inventory: pathlib.Path, system: str = "debian13") -> None:
    """Start hosts beside the lab's own. The inventory gets their addresses and the lab's vault. `make lab` removes them."""
    prepare()
    lab_images.build(IMAGES[system])
    (inventory / VAULT).parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(support.LAB_INVENTORY / VAULT, inventory / VAULT)
    play(hosts, lab_inventory=str(inventory), lab_secrets=[], lab_image=f"novacorrente-lab/{IMAGES[system]}:latest")


def ids(names: t.Iterable[str], every: bool = True) -> dict[str, str]:
    """The containers of those hosts that this checkout has made. Without ``every``, only those that run."""
    own = [f"--filter=label=novacorrente_lab={support.LAB}", f"--filter=label=novacorrente_lab_checkout={support.REPO}"]
    listed = docker("ps", f"--all={every}", *own, '--format={{.Label "novacorrente_lab_host"}} {{.ID}}')
    found = dict(line.split() for line in listed.splitlines())
    return {name: found[name] for name in names if name in found}


def shut_down(names: t.Iterable[str]) -> None:
    if running := ids(names, every=False):
        docker("stop", *running.values())


def cut_power(names: t.Iterable[str]) -> None:
    if running := ids(names, every=False):
        docker("kill", *running.values())
        docker("wait", *running.values())


def shut_down_shared() -> None:
    """Leave the processors to a test's own hosts."""
    shut_down(SHARED)
