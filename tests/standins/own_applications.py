# SPDX-License-Identifier: GPL-3.0-or-later
"""The edits of docs/reference/presets.md, made in a copy of inventories/prod."""

import re

import yaml
from plays import REPOSITORY

GUIDE = (REPOSITORY / "docs/reference/presets.md").read_text()
TRACKER, FORECAST = re.findall(r"(?s)```yaml\n(.*?)```", GUIDE)
ALL = ["node1", "node2", "node3"]
# By entry: the groups that change.
HOSTS = {
    TRACKER: {"neo4j": ["node3"], "minio": []},
    FORECAST: {"postgresql": ALL, "minio": [], "mongodb": [], "neo4j": []},
}


def replace_example(inventory, entries, sources=".."):
    """Steps 1 and 2. ``sources`` is the directory that has the applications."""
    (inventory / "group_vars/all/application.yml").unlink()
    (inventory / "group_vars/all/apps.yml").write_text(entries.replace("../", f"{sources}/"))


def edit_hosts(inventory, entries):
    """Step 3."""
    content, groups = yaml.safe_load((inventory / "hosts.yml").read_text()), HOSTS[entries]
    children = content["all"]["children"]
    for name, hosts in groups.items():
        children[name] = {"hosts": {host: {} for host in hosts}}
        if not hosts:
            del children[name]
    (inventory / "hosts.yml").write_text(yaml.safe_dump(content, sort_keys=False))
