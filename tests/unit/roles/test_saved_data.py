# SPDX-License-Identifier: GPL-3.0-or-later
"""Each kind of saved copy and set-aside data outlasts the removal of a member, as in a rebuild, and a move."""

import json

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.programs.move import copying
from ansible_collections.novacorrente.platform.programs.move.members import Members
from ansible_collections.novacorrente.platform.programs.move.records import Platform

SAVED = [
    "postgresql/before-import/shop/20270101T000000Z.dump",
    "mongodb/before-import/shop/20270101T000000Z.archive.gz",
    "postgresql/data/.lost/run/server/PG_VERSION",
    "postgresql/data/server/replaced-1/PG_VERSION",
    "neo4j/data/.backup/replaced/1/graph",
    "neo4j/data/.aside/graph",
    "shop/data/.backup/uploads/replaced/1/photo",
    "minio/data1/.lost/run/object",
    "minio/disk1/.lost/run/object",
    "minio/drives/a/.lost/run/object",
]


@pytest.fixture
def root(tmp_path):
    root = tmp_path / "old"
    others = [f"{path.partition('/')[0]}/live/ca.crt" for path in SAVED]
    write_files(root, dict.fromkeys([*SAVED, *others, "a file"], "kept"))
    (root / "minio/mounts.json").write_text(json.dumps({f"{root}/minio/drives/a": "/"}))
    return root


def files_in(root):
    return {str(path.relative_to(root)) for path in root.glob("*/**/*") if path.is_file()} - {"minio/mounts.json"}


def test_the_removal_of_a_member_leaves_them(root):
    for tier in {path.partition("/")[0] for path in SAVED}:
        Releases(str(root), tier).remove()
        assert not Releases(str(root), tier).own_paths()
    assert files_in(root) == set(SAVED)


def test_a_move_takes_them_along(root, tmp_path):
    members = Members(Platform("shop", str(root), "edge", {"postgresql": [], "minio": []}, [], [], [], [], 90))
    for directory in members.data():
        copying.copy(directory, directory.replace(str(root), f"{tmp_path}/new"), 0)
    assert files_in(tmp_path / "new") == set(SAVED)
