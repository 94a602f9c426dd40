# SPDX-License-Identifier: GPL-3.0-or-later
"""MinIO on one host: its release, and the changes that would hide its objects."""

import pytest
import yaml
from templates import REPOSITORY, inventory, render

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe_tree
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan


def release(nodes, **changes):
    groups = inventory()[0]
    groups = {**groups, "minio": groups["minio"][:nodes]}
    texts = {name: render("minio", name, groups=groups, **changes) for name in ("compose.yml", "single-drive")}
    # Ansible renders a blank template as None.
    return [TreeFile(name, text.encode(), "0644") for name, text in texts.items() if text != "None"]


@pytest.mark.parametrize(
    ("nodes", "drives", "new_nodes", "new_drives", "is_refused"),
    [
        (1, ["/a"], 1, ["/a"], False),
        (1, ["/a"], 1, ["/b"], True),
        (1, ["/a"], 1, ["/a", "/b", "/c", "/d"], True),
        (1, ["/a"], 3, ["/a", "/b"], True),
        (1, ["/a"], 4, ["/a"], True),
        (3, ["/a", "/b"], 1, ["/a"], True),
        (3, ["/a", "/b"], 3, ["/a", "/b"], False),
    ],
)
def test_another_layout_is_refused_even_by_force(nodes, drives, new_nodes, new_drives, is_refused):
    new = release(new_nodes, minio_drives=new_drives, minio_cpu_limit=0.5)
    reasons = [change.full for change in describe_tree(release(nodes, minio_drives=drives), new)]
    catalog = {"minio": complete(yaml.safe_load((REPOSITORY / "roles/minio/meta/tier.yml").read_bytes()))}
    members = {"minio": {"node1": {"state": "changed", "current": "a", "release": "b", "reasons": reasons}}}
    found = plan(catalog, members, {"minio": {"verdict": "pass", "margin": 0}}, {}, {}, "forced")
    assert ["minio_grow.yml" in text for text in found["refused"]] == [True] * is_refused


def test_one_node_with_several_drives_keeps_its_command():
    (compose,) = release(1, minio_drives=["/a", "/b", "/c", "/d"])
    assert yaml.safe_load(compose.content)["services"]["minio"]["command"][-1] == "https://192.0.2.11:9000/data4"
