# SPDX-License-Identifier: GPL-3.0-or-later
"""The example's API, worker and scheduler on the cluster, as the guide has them."""

from __future__ import annotations

import json
import re

import pytest
import yaml

from harness import kubernetes_lab as lab
from harness import load, support

pytestmark = pytest.mark.long

TABLE = {"name": "towns", "source": {"uri": "file:///run/secrets/towns.csv", "format": "csv"}}


def test_the_pipeline_runs_and_the_api_serves_its_table():
    blocks = re.findall(r"(?s)```yaml\n(.*?)```", (support.REPO / "docs" / "guides" / "kubernetes.md").read_text())
    (apps,) = [yaml.safe_load(block)["platform_apps"] for block in blocks if "scheduler:" in block]
    images = {name: "{{ platform_images.api }}" if name == "api" else "{{ platform_images.pipeline }}" for name in apps}
    apps = {name: {**app, "image": images[name], "kubernetes": lab.SMALL, "replicas": 1} for name, app in apps.items()}
    apps["worker"]["secret_files"]["towns.csv"] = "town,people\nSalvador,2400000\nRecife,1500000\n"
    lab.write_inventory(lab.groups(stores=True), ("api", "pipeline"), platform_apps=apps, platform_kubernetes={"lab": lab.CLUSTER}, worker_tables=[TABLE])
    support.succeed("kubernetes-example", timeout=2400)
    token = load.token()
    assert load.ask(token, "POST", "/api/v1/runs")[0] == 202
    support.wait_for("the table", lambda: "Recife" in json.dumps(load.ask(token, "GET", "/api/v1/tables/towns")), 300, 5)
    assert lab.replicas("scheduler") == 1
