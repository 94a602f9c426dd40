# SPDX-License-Identifier: GPL-3.0-or-later
"""Full disks, failing backups, and a changed address."""

import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host import address, backup_health, disks
from ansible_collections.novacorrente.platform.plugins.module_utils._host.units import Unit
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb import replica_set

NOW = 10**6
TIMERS = {"platform-backup-prune.timer": Unit("active"), "platform-backup@redis.timer": Unit("active")}


@pytest.mark.parametrize(
    ("size", "free", "inodes", "free_inodes", "left"),
    [(40000, 511, 0, 0, "511 MiB"), (40000, 512, 0, 0, ""), (500, 400, 0, 0, ""), (40000, 9000, 10**6, 3, "3 inodes")],
)
def test_a_full_disk(size, free, inodes, free_inodes, left):
    disk = os.statvfs_result((2**20, 2**20, size, free, free, inodes, free_inodes, free_inodes, 0, 255))
    assert disks.shortage(disk) == left


@pytest.mark.parametrize(
    ("store", "units", "is_acting", "said"),
    [
        ({}, {}, True, ""),
        ({"problem": "GONE: s3", "reaches": 0}, {}, True, "fails: GONE: s3. There is none yet."),
        ({}, {"platform-backup@redis.service": Unit("failed", ended=NOW)}, True, "fails: see"),
        ({}, {"platform-backup@redis.timer": Unit()}, True, "are stopped. The last one is of 1970"),
        ({"prune_problem": "FORGED"}, {"platform-backup-prune.service": Unit("failed")}, True, "FORGED"),
        ({}, {"platform-backup-prune.timer": Unit()}, False, "not pruned"),
        # A standby has only the results of its last takeover.
        ({"problem": "GONE: s3", "reaches": 1, "drill_problem": "wrong"}, {}, False, ""),
        # A restore has ended the drill.
        ({}, {"platform-backup-drill.service": Unit("failed", "signal", ended=NOW)}, True, ""),
        # A daily backup that takes two hours, and a frequent one that does.
        ({"reaches": NOW - 93600, "due": NOW - 7200, "seconds": 7200}, {}, True, ""),
        ({"reaches": NOW - 7500, "due": NOW - 7200, "seconds": 7200}, {}, True, "is overdue"),
    ],
)
def test_backups(store, units, is_acting, said):
    stores = [backup_health.Store("redis", **{"reaches": NOW, **store})]
    found = [text for _kind, text in backup_health.evaluate(stores, TIMERS | units, is_acting, NOW)]
    assert len(found) == bool(said) and said in "".join(found)


@pytest.mark.parametrize(
    ("before", "present", "lost"),
    [("old", ["new"], "old"), ("new", ["new"], ""), ("old", ["old", "new"], ""), ("old", [], ""), ("", ["new"], "")],
)
def test_members_are_cleared_only_if_their_address_is_gone(before, present, lost):
    assert address.lost(before, "new", present) == lost


def test_a_host_of_format_version_3_has_its_address_in_its_firewall(tmp_path, monkeypatch):
    (tmp_path / "rules").write_text(
        "meta l4proto tcp ct original proto-dst { 80, 443 } ct original ip daddr 198.19.255.1 goto public\n"
        "meta l4proto tcp ct original proto-dst { 443, 8404 } ct original ip daddr 192.0.2.5 ip saddr @edge_1 accept\n"
    )
    monkeypatch.setattr(address, "FIREWALL", str(tmp_path / "rules"))
    monkeypatch.setattr(address, "RECORD", str(tmp_path / "none"))
    assert address.recorded() == "192.0.2.5"


@pytest.mark.parametrize(("hosts", "forced"), [(["old"], True), (["new"], False), (["old", "other"], False)])
def test_only_a_replica_set_of_one_is_forced_to_a_new_address(hosts, forced):
    found = replica_set.readdressed({"members": [{"host": host} for host in hosts]}, "new")
    assert found == ({"members": [{"host": "new"}]} if forced else None)
