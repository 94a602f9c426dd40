# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes a project from a release's `init`, and the files of its host after two deployments."""

from __future__ import annotations

import functools
import os
import pathlib
import shutil
import subprocess
import typing as t

from frozen_formats import archive
from packing import pack, recovery_key
from plays import write_files

from harness import app_images, support, user_project

HOSTS = {"frozen1": int(os.environ.get("E2E_HOST", "120"))}
# Programs, images and the servers' own data.
BULK = ["srv/platform/registry", "srv/platform/*/data*", "srv/platform/.reserve", "busybox"]
BULK += ["var/lib/platform-integrity", "var/lib/platform-reports/page"]
PLACES = "srv/platform var/lib/platform* etc/platform*"


def add_applications(content: dict[str, t.Any]) -> None:
    """Two unrelated applications use Redis, and one has a volume."""
    redis = {"uses": ["redis"], "env": {"REDIS_URL": "${redis.url}"}}
    web = content["platform_apps"]["web"]
    web.update(redis, health="/notes", volumes={"files": "/files"})
    content["platform_apps"]["tasks"] = {**redis, "image": "{{ platform_images.tasks }}", "hosts": "app"}


def name_release(name: str, content: dict[str, t.Any]) -> None:
    """Changes a variable, which makes a new release."""
    content["platform_apps"]["web"]["env"]["RELEASE"] = name


def freeze(number: int, checkout: pathlib.Path) -> None:
    """Writes the parts `project` and `host`."""
    with user_project.project(f"frozen-{number}", 1, "", HOSTS) as project:
        machine, container = project.machine, f"{support.LAB}-frozen1"
        machine.collections = checkout / ".ansible/collections"
        write_files(machine.project, {"Dockerfile": f"FROM {app_images.build('go-volume:1')}\n"})
        machine.commit(machine.project)
        layout = shutil.copytree(app_images.layout("go-volume:1"), machine.home / "tasks")
        sources = {**user_project.sources("redis"), "tasks": f"oci:{layout}:image"}
        answers = {"hosts": project.addresses, "user": "operator", "domain": user_project.DOMAIN, "image": "build:."}
        answers.update(operations_networks=project.settings["platform_operations_networks"], services=["redis"])
        code, shown = machine.init(**answers, sources=sources)
        assert code == 0, shown
        inventory = project.inventory()
        (inventory / ".known_hosts").write_bytes((machine.home / "lab/.known_hosts").read_bytes())
        own = {"platform_canary_seconds": 1, "rollout_gate_healthy_time": 1}
        own["backup_escrow_recipient"] = recovery_key(machine.home)
        write_files(inventory, {"group_vars/all/own.yml": own})
        project.edit("group_vars/all/apps.yml", add_applications)
        project.play("playbooks/images.yml")
        for release in ("first", "second"):
            project.edit("group_vars/all/apps.yml", functools.partial(name_release, release))
            machine.commit(machine.project)
            project.play()
            app_images.run("docker", "exec", container, "sh", "-c", "platform-backup ledger && platform-backup run")
        project.play("playbooks/restore_drill.yml")
        # It also copies the escrow into the repository.
        app_images.run("docker", "exec", container, "platform-backup", "prune")

        key = machine.password_file.relative_to(machine.home)
        # The host has the escrow too.
        without = [".git", "*/.platform/images", "escrow-*.age"]
        pack(number, "project", machine.home, "project", "recovery-key.txt", str(key), without=without)
        options = " ".join(f"--exclude='{pattern}'" for pattern in BULK)
        stop = "systemctl stop 'platform-*.timer' 'platform-*.service'"
        script = f"cd / && {stop} && tar -c --no-wildcards-match-slash {options} {PLACES}"
        files = subprocess.check_output(["docker", "exec", container, "sh", "-c", script])
        archive(number, "host").write_bytes(subprocess.check_output(["xz", "-9"], input=files))
