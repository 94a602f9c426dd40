# SPDX-License-Identifier: GPL-3.0-or-later
"""A full disk blocks neither a rollback nor the cleaning."""

import pytest

from harness import support

pytestmark = pytest.mark.long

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


def test_a_full_disk_is_reported_and_blocks_neither_a_rollback_nor_the_cleaning(notes):
    notes.edit(lambda apps: apps["other"]["env"].update(RELEASE="before the disk is full"))
    notes.corrente("deploy", "other")
    notes.site.on_host(ONE_DISK)
    support.wait_for("the site", lambda: notes.write(0)[0] == 200, 300, 2)
    notes.site.on_host(f"{SHRINK} && {FILL}")
    try:
        assert "is full: 0 MiB" in notes.refused("status")
        notes.site.on_host(FILL)
        notes.corrente("rollback", "other")
        assert notes.site.run_in("other", "printenv", "RELEASE") == (1, "")
        notes.corrente("playbook", "clean")
    finally:
        notes.site.on_host("rm /disk/filler; mount -o remount,size=12g /disk")
    support.wait_for("writes work again", lambda: notes.write(0)[0] == 200, 300, 2)
    notes.assert_none_lost("a full disk")
