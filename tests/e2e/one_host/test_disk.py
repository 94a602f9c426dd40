# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases do not fill the disk, and a full disk blocks neither a rollback nor the cleaning."""

import json
import os

import pytest
from plays import write_files

from harness import support

pytestmark = [pytest.mark.long, pytest.mark.rare]

LAYER, KEPT, RELEASES = 30_000_000, 5, 9
# One file system for all that grows, as on a rented server. It is in memory, since the lab has no loop devices.
ONE_DISK = """set -e
docker stop $(docker ps -q) >/run/stopped; systemctl stop docker.socket docker.service prometheus
mkdir /disk; mount -t tmpfs -o size=12g disk /disk
for path in /srv/platform /var/lib/docker /var/lib/docker-registry /var/lib/prometheus; do
  mkdir -p /disk$path; cp -a $path/. /disk$path; mount --bind /disk$path $path
done
systemctl start docker.socket docker.service prometheus
# The client of a scheduled backup is removed when it stops.
docker start $(docker ps -aq | grep -Fxf /run/stopped)
"""
SHRINK = "mount -o remount,size=$(($(df --output=used /disk | tail -1) + 50000))k /disk"
FILL = "cat /dev/zero >>/disk/filler; true"


def used(notes):
    return int(notes.site.on_host("df --block-size=1 --output=used /disk").split()[1])


def version_of(notes):
    return json.loads(notes.site.visit("/bin/env")[1])["env"]["HTTPBIN_ENV_VERSION"]


def test_the_disk_stays_level_and_a_kept_release_can_be_rolled_back_to(notes):
    notes.site.on_host(ONE_DISK)
    support.wait_for("the site", lambda: notes.write(0)[0] == 200, 300, 2)
    entry = {"build": "bin", "hosts": "app", "port": 8080, "routes": [{"path": "/bin/", "strip": True}]}
    notes.edit(lambda apps: apps.update(bin=entry))
    notes.use_image("bin", "go-httpbin:2.18.3")
    write_files(notes.directory, {"bin/.gitignore": "layer\n"})
    notes.site.write(quick={"platform_canary_seconds": 1, "rollout_gate_healthy_time": 1})
    notes.corrente("deploy")
    before = used(notes)
    for number in range(1, RELEASES + 1):
        notes.use_image("bin", "go-httpbin:2.18.3", f"COPY Dockerfile layer* /\nENV HTTPBIN_ENV_VERSION={number}")
        (notes.directory / "bin/layer").write_bytes(os.urandom(LAYER))
        notes.corrente("deploy", "bin")
    kept = [row["release"] for row in notes.releases("bin") if row["state"]]
    # The registry has each layer, and so has the engine.
    grown, needed = used(notes) - before, KEPT * 2 * LAYER
    print(f"The disk has grown by {grown / 1e6:.0f} MB. The kept releases need {needed / 1e6:.0f} MB.")
    assert len(kept) == KEPT and grown <= needed * 1.3
    notes.corrente("rollback", "bin", "--to", kept[-1])
    assert version_of(notes) == str(RELEASES - KEPT + 1)


def test_a_full_disk_is_reported_and_blocks_neither_a_rollback_nor_the_cleaning(notes):
    before = version_of(notes)
    notes.site.on_host(f"{SHRINK} && {FILL}")
    try:
        assert "is full: 0 MiB" in notes.refused("status")
        notes.site.on_host(FILL)
        notes.corrente("rollback", "bin")
        assert version_of(notes) != before
        assert "Images removed from" in notes.said("playbook", "clean")
    finally:
        notes.site.on_host("rm /disk/filler; mount -o remount,size=12g /disk")
    support.wait_for("writes work again", lambda: notes.write(0)[0] == 200, 300, 2)
    notes.assert_none_lost("a full disk")
