# SPDX-License-Identifier: GPL-3.0-or-later
"""Strength and difference of secrets."""

from __future__ import annotations

import typing as t

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import check_secrets, weakness
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import GOOD_SECRETS, check_mistake, platform


@pytest.mark.parametrize(
    ("host", "changes", "code", "text"),
    [
        ("all", {"minio_root_password": "Fp6HsD4uKx8TzM2nVb9QwYc"}, "SECRET_WEAK", "23 characters"),
        ("all", {"minio_root_password": "minioadmin"}, "SECRET_WEAK", "10 characters"),
        ("all", {"minio_root_password": "minioadmin-minioadmin-123"}, "SECRET_WEAK", "common words"),
        ("all", {"redis_api_password": "change-me-change-me-change-me"}, "SECRET_WEAK", "common words"),
        ("all", {"redis_api_password": "aaaaaaaaaaaaaaaaaaaaaaaa"}, "SECRET_WEAK", "repetition"),
        ("all", {"redis_api_password": "abcdefghijklmnopqrstuvwxyz"}, "SECRET_WEAK", "sequence"),
        ("all", {"redis_api_password": "xqxqxqxqxqxqxqxqxqxqxqxqxqxq"}, "SECRET_WEAK", "different characters"),
        ("all", {"api_secret_key": "Kd8TzV4mQw6RnX2pLj9HcYb5"}, "SECRET_WEAK", "32 or more"),
        ("all", {"redis_api_password": "Xn9PzR4sLd2VhK8tWg6MqJb5\n"}, "SECRET_FORMAT", "white space"),
        ("all", {"redis_api_password": "Xn9PzR4sLd 2VhK8tWg6MqJb5"}, "SECRET_FORMAT", "white space"),
        ("all", {"redis_api_password": 'Xn9PzR4sLd"2VhK8tWg6MqJb5'}, "SECRET_FORMAT", "a double quote or a backslash in it"),
        ("all", {"minio_api_secret_key": "Xn9PzR4sLd2VhK8tWg6MqJb5Yw3CfH7uQe1DaZxN0"}, "SECRET_FORMAT", "at most 40"),
        ("all", {"redis_api_password": GOOD_SECRETS["redis_admin_password"]}, "SECRET_REUSED", "redis_admin_password and redis_api_password"),
    ],
)
def test_one_mistake_gives_one_finding(host: str, changes: dict[str, t.Any], code: str, text: str) -> None:
    check_mistake(host, changes, code, text)


@given(st.text(alphabet="abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", min_size=0, max_size=15))
def test_short_secrets_are_weak(value: str) -> None:
    assert weakness("redis_api_password", value) is not None


def test_random_secrets_are_not_weak() -> None:
    import secrets

    for _attempt in range(300):
        assert weakness("redis_api_password", secrets.token_urlsafe(24)) is None
        assert weakness("api_secret_key", secrets.token_hex(32)) is None


def test_values_derived_from_another_are_not_reuse() -> None:
    hosts, _groups = platform(all={"redis_api_password": GOOD_SECRETS["redis_admin_password"]})
    findings = Findings()
    check_secrets(findings, hosts, GOOD_SECRETS, lambda host, name: name != "redis_api_password")
    assert findings.codes() == []
