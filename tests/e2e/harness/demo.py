# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo: the pipeline example on three hosts."""

from __future__ import annotations

import os

from harness import from_init, lab_hosts, lab_images, support

IMAGES = ("haproxy", "keepalived", "frontend", "api", "pipeline", "minio", "mongodb", "neo4j", "redis")
DEMO = from_init.Platform(
    support.DEMO_INVENTORY,
    lab_hosts.DEMO,
    vip="198.18.0.200",
    services="mongodb,redis,neo4j,minio",
    apps=support.REPO / "examples/pipeline/apps.yml",
    groups=("api", "worker", "scheduler"),
)


def converge() -> None:
    settings = from_init.lab_settings("all/lab.yml", "api.yml", "neo4j.yml")
    if os.environ.get("LAB_STORES") == "no":
        settings.update(platform_central_logs=False, platform_traces=False)
        images = lab_images.sources(*IMAGES)
    else:
        images = lab_images.sources(*IMAGES, *lab_images.STORES)
    DEMO.converge({**settings, "registry_sources": images})
