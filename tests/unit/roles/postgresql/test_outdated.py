# SPDX-License-Identifier: GPL-3.0-or-later
"""The warnings about an old Patroni and a changed sort order. test_cluster.py has the query on a real server."""

import re

import pytest
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import outdated


@pytest.mark.parametrize(("version", "warns"), [("4.0.7", True), ("4.1.3", True), ("4.1.4", False), ("4.1.10", False), ("5.0", False), ("", False)])
def test_only_members_with_an_old_patroni_are_named(version, warns):
    warnings = outdated.patroni_warnings({"pg1": "4.1.5", "pg2": version})
    assert re.findall(r"\((.*)\)", "".join(warnings)) == ([f"{version} on pg2"] if warns else [])


def test_the_image_pins_a_patroni_that_gets_no_warning():
    (version,) = re.findall(r"patroni==(\S+) --hash", (REPOSITORY / "images/postgresql/Dockerfile").read_text())
    assert outdated.patroni_warnings({"pg1": version}) == []


def test_each_table_is_rebuilt_once_before_any_version_is_refreshed():
    changed = [outdated.Collation("de", ["b", "a"], False), outdated.Collation("pt", ["b"], False)]
    (warning,) = outdated.collation_warnings("shop", changed)
    assert warning.endswith(
        "run: REINDEX TABLE CONCURRENTLY a; REINDEX TABLE CONCURRENTLY b; ALTER COLLATION de REFRESH VERSION; ALTER COLLATION pt REFRESH VERSION;"
    )
