# SPDX-License-Identifier: GPL-3.0-or-later
"""Fresh hosts in the lab, for tests that cannot use the converged ones."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import subprocess
import typing as t

from harness import support


def docker(*arguments: str) -> str:
    return subprocess.run(["docker", *arguments], capture_output=True, text=True, check=True, timeout=300).stdout


def present() -> dict[str, str]:
    """The hosts that exist, each with the checkout that made it."""
    labels = '{{.Label "novacorrente_lab_host"}} {{.Label "novacorrente_lab_checkout"}}'
    return dict(line.split(" ", 1) for line in docker("ps", "--all", f"--filter=label=novacorrente_lab={support.LAB}", f"--format={labels}").splitlines())


def remove(names: t.Iterable[str]) -> None:
    there = present().keys() & set(names)
    if there:
        docker("rm", "--force", "--volumes", *(f"{support.LAB}-{name}" for name in there))


@contextlib.contextmanager
def coming_back(*names: str) -> t.Iterator[None]:
    """A host of the lab is a container: something has to start it again after a reboot."""
    containers = [f"{support.LAB}-{name}" for name in names]
    docker("update", "--restart=always", *containers)
    try:
        yield
    finally:
        docker("update", "--restart=no", *containers)


@contextlib.contextmanager
def outgoing_rules(*chains: str) -> t.Iterator[None]:
    """Chains of nftables for this machine's own connections to the lab. They replace those that a killed test has left."""
    nft = [*(["sudo"] if os.geteuid() else []), "nft", "-f", "-"]
    removal = "table ip novacorrente_lab {}\ndelete table ip novacorrente_lab\n"
    rules = "".join(f"chain c{number} {{ {chain} }}\n" for number, chain in enumerate(chains))
    subprocess.run(nft, input=f"{removal}table ip novacorrente_lab {{\n{rules}}}\n", text=True, check=True)
    try:
        yield
    finally:
        subprocess.run(nft, input=removal, text=True, check=True)


def recreate() -> None:
    """Replace the lab's hosts by empty ones. Secrets and the CA stay."""
    remove(present())
    support.succeed("fresh-hosts", playbook="playbooks/lab.yml", inventory=pathlib.Path("localhost,"))


def add(hosts: dict[str, int], inventory: pathlib.Path) -> None:
    """Start hosts beside the lab's own, and tell an inventory that has the lab's vault how to reach them. `make lab` removes them."""
    assert (inventory / "group_vars" / "all" / "vault.yml").exists(), "without a vault the role would make a new lab"
    variables = {"lab_hosts": hosts, "lab_add_only": True, "lab_inventory": str(inventory), "lab_secrets": []}
    support.succeed("more-hosts", "-e", json.dumps(variables), playbook="playbooks/lab.yml", inventory=pathlib.Path("localhost,"))
