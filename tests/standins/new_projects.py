# SPDX-License-Identifier: GPL-3.0-or-later
"""Projects as `init` writes them, without a host, a registry or a vault."""

from __future__ import annotations

import pathlib
import typing as t

import yaml
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import load_roles, read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, files, images, machines

DEFAULTS = yaml.safe_load((REPOSITORY / "roles/init/defaults/main.yml").read_text())
GIVEN = {name.removeprefix("init_"): value for name, value in DEFAULTS.items()}
GIVEN.update(hosts="192.0.2.1", domain="shop.example.org", image="team/shop:1")
THREE = "192.0.2.1,192.0.2.2,192.0.2.3"
OPEN = {"tier": "edge", "ports": [80, 443], "from": ["any"]}
# What c6f5911d wrote for one host with all services. Today these follow from the hosts.
WRITTEN = {
    "platform_vip": "198.19.255.1",
    "probe_address": "{{ groups['edge'] | novacorrente.platform.addresses(hostvars) | first }}",
    "prometheus_uptime_address": "{{ probe_address }}",
    "host_firewall_extra_rules": [OPEN],
    "platform_accept_risks": [
        "EDGE_TOO_FEW_HOSTS",
        "POSTGRESQL_TOO_FEW_MEMBERS",
        "MONGODB_TOO_FEW_MEMBERS",
        "REDIS_TOO_FEW_NODES",
        "NEO4J_SINGLE",
        "MINIO_TOO_FEW_NODES",
    ],
    "rollout_accept_outages": ["edge", "postgresql", "mongodb", "redis", "neo4j", "minio"],
    "platform_light_idle": True,
    "platform_state_hosts": ["node1"],
}
STORES = ("postgresql", "mongodb", "redis", "neo4j", "minio")
SECRETS = {
    name: f"the-secret-{name}"
    for role in load_roles(str(REPOSITORY / "roles")).values()
    for name, option in role.options.items()
    if option.get("no_log") and name not in read_yaml(f"{role.path}/defaults/main.yml")
}
# What a run provides.
RUN = {
    "ansible_facts": {"virtualization_tech_guest": [], "env": {}, "distribution": "Debian"},
    "platform_leaf_certificate": "leaf",
    "platform_leaf_key": "key",
    "__host_needrestart": False,
    "__host_ssh_kex": "kex",
    "__host_upgrade_origins": [],
    "__docker_packages": [],
}


def changed(settings: t.Mapping[str, t.Any], changes: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """None removes a key."""
    return {name: value for name, value in {**settings, **changes}.items() if value is not None}


def new_project(
    root: pathlib.Path,
    settings: t.Mapping[str, t.Any] | None = None,
    groups: t.Mapping[str, t.Sequence[str]] | None = None,
    **more: t.Any,
) -> pathlib.Path:
    """Returns the inventory. ``settings`` change main.yml, ``groups`` hosts.yml, and ``more`` the answers."""
    given = answers.read({**GIVEN, **more})
    written = {item.path: item.content for item in files.files_of(given, [], machines.variables_of(given, []))}
    read = {name: yaml.safe_load(written[f"inventories/prod/{name}"]) for name in files.INVENTORY}
    locked = {name: f"192.0.2.1:5000/{name}@sha256:{'a' * 64}" for name in images.DEFAULT_SOURCES}
    read["group_vars/all/images.yml"] = {"platform_images": locked}
    read["group_vars/all/main.yml"] = changed(read["group_vars/all/main.yml"], settings or {})
    for group, hosts in (groups or {}).items():
        read["hosts.yml"]["all"]["children"][group] = {"hosts": {host: {} for host in hosts}}
    inventory = root / "inventories/prod"
    write_files(inventory, {name: yaml.safe_dump(content, sort_keys=False) for name, content in read.items()})
    return inventory
