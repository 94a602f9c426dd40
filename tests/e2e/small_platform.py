# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform on hosts of a test's own, with go-httpbin as its one application. The lab's hosts are left alone."""

from __future__ import annotations

import contextlib
import json
import shutil
import typing as t

import app_images
import lab_hosts
import rollouts
import support
import yaml

INVENTORY = support.REPO / ".lab" / "e2e-small-platform"
HOSTS = {"small1": 61, "small2": 62, "small3": 63, "small4": 64}
EDGE = {"edge": ["small1", "small2"], "app": ["small1", "small2"], "registry": ["small3"], "ops": ["small3"]}
HTTPBIN = "go-httpbin:2.18.3"


def address(number: int) -> str:
    """An address in the lab's network."""
    return f"{support.vip().rpartition('.')[0]}.{number}"


def write_inventory(groups: t.Mapping[str, list[str]], variables: t.Mapping[str, t.Any]) -> None:
    shared, lab = INVENTORY / "group_vars" / "all", support.INVENTORY / "group_vars" / "all"
    shared.mkdir(parents=True)
    shutil.copy(lab / "vault.yml", shared)
    registry = f"{address(HOSTS[groups['registry'][0]])}:5000"
    settings, images = (yaml.safe_load((lab / name).read_text()) for name in ("lab.yml", "images.yml"))
    needed = {"frontend", "haproxy", "keepalived", *groups} & images["platform_images"].keys()
    layout = app_images.layout(HTTPBIN)
    digest = json.loads((layout / "index.json").read_text())["manifests"][0]["digest"]
    settings |= {
        "platform_name": f"{support.LAB}-small",
        "platform_vip": address(103),
        "platform_zones": [],
        "platform_canary_seconds": 5,
        "platform_images": {name: f"{registry}/{images['platform_images'][name].partition('/')[2]}" for name in needed},
        "registry_images": [
            *(image for image in images["registry_images"] if image["name"] in needed),
            {"name": "httpbin", "digest": digest, "source": f"oci:{layout}:image"},
        ],
        "platform_apps": {
            "httpbin": {"image": f"{registry}/httpbin@{digest}", "hosts": "app", "port": 8080, "health": "/get", "probe": ["/get"], "routes": ["/"]}
        },
    }
    settings.pop("backup_schedules", None)
    (shared / "main.yml").write_text(yaml.safe_dump({**settings, **variables}))
    (INVENTORY / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in groups.items()}}}))


def change(**variables: t.Any) -> None:
    file = INVENTORY / "group_vars" / "all" / "main.yml"
    file.write_text(yaml.safe_dump({**yaml.safe_load(file.read_text()), **variables}))


def remove() -> None:
    lab_hosts.remove(HOSTS)
    shutil.rmtree(INVENTORY, ignore_errors=True)


@contextlib.contextmanager
def running(log: str, groups: t.Mapping[str, list[str]], **variables: t.Any) -> t.Iterator[None]:
    """All helpers work on this platform meanwhile."""
    remove()
    try:
        write_inventory(groups, variables)
        lab_hosts.add({name: number for name, number in HOSTS.items() if any(name in hosts for hosts in groups.values())}, INVENTORY)
        with support.using(INVENTORY):
            support.succeed(log, timeout=rollouts.ALL_TIERS)
            yield
    finally:
        remove()
