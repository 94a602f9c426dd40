# SPDX-License-Identifier: GPL-3.0-or-later
"""Repositories in S3 and their keys, and the escrow."""

from __future__ import annotations

import shutil

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import judge, platform

KEYS = {"backup_s3_access_key": "platform", "backup_s3_secret_key": "Gt5LcX8wRn2VzK7qMj4HdYb9"}


@pytest.mark.parametrize(
    ("places", "keys", "says"),
    [
        ([], {}, []),
        (["rest:https://192.0.2.9:8440/backup"], {}, []),
        (["s3:https://s3.example.org:9000/bucket/path"], KEYS, []),
        (["s3:https://s3.example.org/bucket"], {}, ["backup_s3_access_key is not set", "backup_s3_secret_key is not set"]),
        (["s3:https://s3.example.org"], KEYS, ["names no bucket"]),
        (["s3:s3.example.org/bucket"], KEYS, ["names no bucket"]),
    ],
)
def test_a_repository_in_s3_has_a_bucket_and_keys(places: list[str], keys: dict[str, str], says: list[str]) -> None:
    hosts, groups = platform(ops1={"backup_extra_repositories": places, "backup_escrow_recipient": "age1example", **keys})
    groups["backup"] = ["ops1"]
    findings = judge(hosts, groups)
    assert set(findings.codes()) == ({"BACKUP_S3"} if says else set()), report(findings.sorted())
    assert [text in finding.message for text, finding in zip(says, findings.sorted(), strict=True)] == [True] * len(says)


def test_backups_whose_password_may_be_lost_with_the_platform_are_a_warning() -> None:
    hosts, groups = platform(ops1={"backup_escrow_recipient": ""})
    groups["backup"] = ["ops1"]
    found = judge(hosts, groups).sorted()
    assert [(finding.code, finding.level) for finding in found] == [("BACKUP_NO_ESCROW", "warning")], report(found)


def test_an_escrow_needs_its_program_before_anything_is_changed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shutil, "which", lambda name: None)
    hosts, groups = platform(ops1={"backup_escrow_recipient": "age1example"})
    groups["backup"] = ["ops1"]
    found = judge(hosts, groups).sorted()
    assert [(finding.code, finding.level) for finding in found] == [("BACKUP_NO_AGE", "error")], report(found)


@pytest.mark.parametrize(("days", "codes"), [(0, []), (3650, []), (-1, ["BACKUP_KEEP"])])
def test_a_period_is_not_negative(days, codes):
    hosts, groups = platform(ops1={"backup_escrow_recipient": "age1example", "backup_keep": {"yearly_days": days}})
    assert judge(hosts, {**groups, "backup": ["ops1"]}).codes() == codes
