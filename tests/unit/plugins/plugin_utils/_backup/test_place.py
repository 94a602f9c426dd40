# SPDX-License-Identifier: GPL-3.0-or-later
"""When the only backup is beside the data."""

from __future__ import annotations

import pytest
from applications import BASE, DOMAIN

from ansible_collections.novacorrente.platform.plugins.filter._status_report import status_report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.place import warning_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources


def catalog(backup):
    groups = {"app": ["a1"], "redis": ["d1"], "backup": backup}
    return with_applications(own_sources(), {"shop": BASE}, "roles/app", groups, {}, DOMAIN)[0]


@pytest.mark.parametrize(
    ("backup", "repositories", "with_volumes", "named"),
    [
        (["d1"], [], ["shop"], "redis"),
        (["d1"], ["/mnt/a:b", "local:/mnt/copy"], [], "redis"),
        (["d1"], ["s3:https://s3.example.org/bucket"], [], ""),
        (["d1"], ["rest:https://backup.example.org/backup"], [], ""),
        (["d1", "a1"], [], ["shop"], ""),
        (["ops1"], [], ["shop"], ""),
        (["a1"], [], ["shop"], "shop"),
        (["a1"], [], [], ""),
        ([], [], ["shop"], ""),
    ],
)
def test_what_one_host_would_take_with_it(backup, repositories, with_volumes, named):
    expected = named and f"The only backup of {named} is on {backup[0]}, the same host as the data."
    assert warning_of(catalog(backup), repositories, with_volumes) == expected


@pytest.mark.parametrize("has_data", [True, False])
def test_the_status_warns_and_stays_healthy(has_data):
    hosts = {"a1": {"shop": {"has_data": has_data}}}
    report = status_report(hosts, {}, {}, catalog=catalog(["a1"]))
    assert report["ok"]
    assert ("The only backup of shop" in report["text"]) == has_data
