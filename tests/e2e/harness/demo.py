# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo: inventories/prod on three hosts of the lab."""

from __future__ import annotations

import concurrent.futures
import os
import shlex
import subprocess
import typing as t

import yaml

from harness import from_init, lab_hosts, lab_images, prod_copy, support

DEMO = prod_copy.ProdCopy(support.DEMO_INVENTORY, lab_hosts.DEMO, vip=200)
GROUPS = ("edge", "frontend", "api", "worker", "minio", "mongodb", "neo4j", "redis", "prometheus")
# The servers that search logs and traces are compiled, which takes minutes.
WITHOUT_STORES = {"platform_central_logs": False, "platform_traces": False}


def own_settings() -> dict[str, t.Any]:
    return {} if os.environ.get("LAB_STORES") == "yes" else WITHOUT_STORES


def for_tests() -> dict[str, t.Any]:
    """What the tests of the stores and of monitoring need: open ports, public tables, an escrow, and short waits."""
    lab_hosts.add(DEMO.hosts, DEMO.access_folder)
    access = yaml.safe_load((DEMO.access_folder / "generated.yml").read_text())["all"]["vars"]
    return {**access, **from_init.lab_settings("all/lab.yml", "api.yml", "neo4j.yml")}


def create(settings: t.Mapping[str, t.Any]) -> None:
    """Starts the hosts while the other images are being built, and writes the inventory."""
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        images = pool.submit(lab_images.entries, *prod_copy.images_for(GROUPS, settings))
        lab_hosts.add(DEMO.hosts, DEMO.access_folder)
        images.result()
    DEMO.create(settings)


def type_command(*words: str) -> None:
    """Prints a command, and runs it."""
    print(f"\n$ {shlex.join(words)}", flush=True)
    environment = {**os.environ, **DEMO.environment()}
    subprocess.run(words, cwd=support.REPO, env=environment, stdin=subprocess.DEVNULL, check=True)


def play(playbook: str) -> None:
    type_command("ansible-playbook", playbook, "-i", str(DEMO.inventory.relative_to(support.REPO)))


def converge(settings: t.Mapping[str, t.Any]) -> None:
    create(settings)
    play("site.yml")
