# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo: the pipeline example on three hosts, in an inventory that `corrente init` writes to inventories/demo."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import typing as t

import yaml
from plays import write_files

from harness import lab_hosts, lab_images, support

INVENTORY = support.DEMO_INVENTORY
# Written last. It names the containers for which the inventory was made.
MADE_FOR = INVENTORY / ".hosts.json"
VIP = "198.18.0.200"
IMAGES = ("haproxy", "keepalived", "frontend", "api", "pipeline", "minio", "mongodb", "neo4j", "redis")
# The groups that the example's entries name.
GROUPS = {group: {"hosts": {"node1": {}, "node2": {}}} for group in ("api", "worker", "scheduler")}
# What init has decided, and the nine hosts' settings must not replace.
FROM_INIT = ("platform_name", "platform_domain", "platform_vip", "platform_zones")


def corrente(*words: str, folder: pathlib.Path = support.REPO, **variables: str) -> None:
    password = {"PLATFORM_VAULT_PASSWORD_FILE": str(support.REPO / ".lab/vault-password")}
    command = [str(support.REPO / "tools/corrente"), "-e", INVENTORY.name, *words]
    environment = {**os.environ, **password, **variables}
    subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, check=True)


def init(access: dict[str, t.Any]) -> None:
    """The checkout is a project already, so only the inventory is kept. ``access`` says how the hosts are reached."""
    logins = [f"{access['vars']['ansible_user']}@{access['hosts'][name]['ansible_host']}" for name in lab_hosts.DEMO]
    answers = {"init_vip": VIP, "init_name": support.LAB, "init_lock_images": False}
    with tempfile.TemporaryDirectory() as project:
        write_files(pathlib.Path(project), {"answers.yml": answers})
        options = [f"--hosts={','.join(logins)}", "--domain=platform.lab.test", "--services=mongodb,redis,neo4j,minio"]
        # The example's entries replace the application that init writes.
        options += ["--image=example", "--answers=answers.yml"]
        key = {"ANSIBLE_PRIVATE_KEY_FILE": access["vars"]["ansible_ssh_private_key_file"], "HOME": project}
        corrente("init", *options, folder=pathlib.Path(project), **key)
        shutil.rmtree(INVENTORY, ignore_errors=True)
        shutil.move(f"{project}/inventories/{INVENTORY.name}", INVENTORY)
    shutil.copy(support.REPO / "examples/pipeline/apps.yml", INVENTORY / "group_vars/all")
    write_files(INVENTORY, {"example.yml": yaml.safe_dump({"all": {"children": GROUPS}})})


def overrides(access: dict[str, t.Any], images: dict[str, str]) -> dict[str, t.Any]:
    settings = {**access["vars"], "registry_sources": images}
    for name in ("all/lab.yml", "api.yml", "neo4j.yml"):
        settings.update(yaml.safe_load((support.LAB_INVENTORY / "group_vars" / name).read_text()))
    if not images.keys() >= set(lab_images.STORES):
        settings.update(platform_central_logs=False, platform_traces=False)
    return {name: value for name, value in settings.items() if name not in FROM_INIT}


def start_hosts() -> dict[str, t.Any]:
    """Returns how they are reached."""
    folder = support.REPO / ".lab" / "demo-hosts"
    lab_hosts.add(lab_hosts.DEMO, folder)
    return dict(yaml.safe_load((folder / "generated.yml").read_text())["all"])


def converge() -> None:
    """Make what is missing, and deploy."""
    stores = () if os.environ.get("LAB_STORES") == "no" else lab_images.STORES
    images, access, hosts = lab_images.sources(*IMAGES, *stores), start_hosts(), lab_hosts.ids(lab_hosts.DEMO)
    if not MADE_FOR.exists() or json.loads(MADE_FOR.read_text()) != hosts:
        init(access)
        MADE_FOR.write_text(json.dumps(hosts))
    header = "---\n# Written by make demo: what hosts need that are containers on one machine, and the lab's images.\n"
    write_files(INVENTORY, {"group_vars/all/overrides.yml": header + yaml.safe_dump(overrides(access, images))})
    corrente("deploy")
