# SPDX-License-Identifier: GPL-3.0-or-later
"""The prefixes that docs/guides/off-site-backups.md locks on R2. A bucket with versions shows what restic changes."""

import collections
import re
import shutil

import minio
import pytest
import s3_server
from authority import Authority
from backup_program import part, settings_in
from minio.versioningconfig import VersioningConfig
from plays import REPOSITORY, write_files

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not shutil.which("restic"), reason="needs restic")]


def test_the_rules_cover_all_that_stays_and_nothing_that_is_deleted_or_overwritten(tmp_path, monkeypatch):
    guide = (REPOSITORY / "docs/guides/off-site-backups.md").read_text()
    prefixes = tuple(f"shop/redis/{each}" for each in re.findall(r"(?m)^<directory>/<store>/(\S+)$", guide))
    authority = Authority(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(authority.file))
    keys = {"AWS_ACCESS_KEY_ID": s3_server.ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": s3_server.SECRET_KEY}
    with s3_server.on_loopback(tmp_path, authority.leaf("127.0.0.1")) as url:
        client = minio.Minio(url.removeprefix("https://"), *keys.values())
        client.make_bucket("copies")
        client.set_bucket_versioning("copies", VersioningConfig("Enabled"))
        places = (f"{tmp_path}/home/repositories/backup", f"s3:{url}/copies/shop")
        settings = settings_in(tmp_path / "home", ca_file=str(authority.file), s3=keys, keep={}, repositories=places)
        for number in (1, 2):
            write_files(settings.set_of("redis"), {"data": str(number)})
            assert part("backup.jobs").store(settings, "redis", {"from": number, "to": number}, {"kept": 0}) == []
        part("backup.retention").prune(settings, "redis")
        copy = part("backup.repository").Repository(settings, "redis", places[1])
        copy.restore(max(copy.snapshots(), key=lambda snapshot: snapshot.time), tmp_path / "restored")
        listed = client.list_objects("copies", recursive=True, include_version=True)
        versions = collections.Counter(each.object_name for each in listed if not each.is_dir)
    assert (tmp_path / "restored/data").read_text() == "2"
    changed = {name for name, count in versions.items() if count > 1}
    assert changed and changed == {name for name in versions if not name.startswith(prefixes)}
