# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets in what findings say."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show


def test_a_secret_is_shown_by_its_length() -> None:
    assert show("hello", True) == "<secret, 5 characters>"
