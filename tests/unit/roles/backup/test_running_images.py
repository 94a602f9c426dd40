# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill starts the image that an application runs now, and that of the settings if its hosts do not say."""

import dataclasses
import types

import pytest

from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure, Settings
from ansible_collections.novacorrente.platform.programs.copies import drill, recipe

RUNNING = {"image": "api:2", "command": [], "user": "", "environment": {}, "secrets": [], "since": 0}
VOLUMES = {"members": {"stored": "api"}, "apps": {"stored": ["a", "b"]}}
TIERS = {"api": {"image": "api:1", "database": "platform"}, "mongodb": {"image": "mongodb:1"}}


def settings_with(tiers):
    return Settings(**{**dict.fromkeys(field.name for field in dataclasses.fields(Settings)), "tiers": tiers})


@pytest.mark.parametrize(
    ("answers", "image"),
    [({"a": RUNNING}, "api:2"), ({"b": RUNNING}, "api:2"), ({"a": None, "b": None}, "api:1"), ({}, "api:1")],
    ids=["it runs", "one host is lost", "it runs nowhere", "all hosts are lost"],
)
def test_the_image(monkeypatch, answers, image):
    def agent(_config, _ca_file, host):
        if host not in answers:
            raise Failure("BACKUP_AGENT", f"{host} does not answer")
        return types.SimpleNamespace(ask=lambda _question, app: {"stored": answers[host]}[app])

    monkeypatch.setattr(recipe.Agent, "of", agent)
    given = settings_with({**TIERS, "volumes": VOLUMES})
    expected = {**given.tiers, "api": {"image": image, "database": "platform"}}
    assert (drill.with_running_images(given).tiers, given.tiers["api"]["image"]) == (expected, "api:1")


def test_settings_without_applications_stay():
    assert drill.with_running_images(settings_with(TIERS)).tiers == TIERS
