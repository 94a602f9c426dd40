# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the stores run, and what applications are told."""

from __future__ import annotations

import pytest
import yaml
from log_stores import IMAGES
from monitoring_hosts import Site

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import inventory as apps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import choices_of

GROUPS = {"prometheus": ["ops1"], "web": ["app1"]}
ON = {"platform_observability": True, "platform_images": IMAGES}
ENDPOINT, CERTIFICATE = "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE"


@pytest.mark.parametrize(
    ("given", "tiers"),
    [
        ({}, {"logsearch", "tracestore"}),
        ({"platform_images": {}}, set()),
        ({"platform_observability": False}, set()),
        ({"platform_images": {"tracestore": IMAGES["tracestore"]}}, set()),
        ({"platform_traces_endpoint": "https://a.test"}, {"logsearch"}),
    ],
)
def test_a_server_runs_with_its_switch_and_its_images(tmp_path, given, tiers):
    catalog = Site(tmp_path, GROUPS, **{**ON, **given}).value("platform", "{{ __platform_catalog | list }}", "ops1")
    assert IMAGES.keys() & catalog == tiers


@pytest.mark.parametrize("name", ["logsearch", "tracestore", "volume_backup"])
def test_no_application_has_the_name_of_a_server_that_may_run_later(tmp_path, name):
    apps = {name: {"image": "registry.test/own:1", "hosts": "prometheus"}}
    site = Site(tmp_path, GROUPS, **{**ON, "platform_images": {}, "platform_apps": apps})
    with pytest.raises(Exception, match="has the name of a part of the platform"):
        site.value("platform", "{{ __platform_catalog }}", "ops1")


@pytest.mark.parametrize(
    ("in_use", "named", "locked"),
    [("", "", "abc"), ("a", "", "a"), ("a", ["all"], "a"), ("a", "b", "abc"), ("abc", "", "abc")],
)
def test_an_existing_lock_file_gets_a_new_server_only_on_request(in_use, named, locked):
    catalog = {"old": {"enabled": None, "images": "a"}, "new": {"enabled": {"with_images": True}, "images": "bc"}}
    assert choices_of(catalog, in_use, named) == list(locked)


@pytest.mark.parametrize(
    ("env", "expected"),
    [({}, ("https://127.0.0.1:4318", "/.platform/ca.crt")), ({ENDPOINT: "https://a.test"}, ("https://a.test", None))],
)
def test_an_application_sends_to_the_store_unless_it_names_an_endpoint(tmp_path, monkeypatch, env, expected):
    monkeypatch.setattr(apps.image, "resolve", lambda image, *_access: apps.image.ImageConfig(image, command=["run"]))
    site = Site(tmp_path, GROUPS, **ON, platform_apps={"shop": {"image": "shop:1", "hosts": "web", "env": env}})
    text = "{{ lookup('novacorrente.platform._app', 'shop', part='release').files['release/compose.yml'] }}"
    given = yaml.safe_load(site.value("app", text, "app1"))["services"]["app"]["environment"]
    assert (given["OTEL_TRACES_EXPORTER"], given[ENDPOINT], given.get(CERTIFICATE)) == ("otlp", *expected)
