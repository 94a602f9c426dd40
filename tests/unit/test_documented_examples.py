# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the README and the guides are accepted as they are printed."""

from __future__ import annotations

import pathlib
import re
import textwrap

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, descriptor
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sources as catalog_sources

ROOT = pathlib.Path(__file__).resolve().parents[2]
GREETER = ROOT / "tests" / "e2e" / "tiers" / "roles" / "greeter"


def examples(page):
    return [yaml.safe_load(textwrap.dedent(block)) for block in re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / page).read_text())]


@pytest.mark.parametrize("page", ["README.md", "docs/guides/deploy-an-application.md", "docs/guides/kubernetes.md"])
def test_the_applications_are_valid(page):
    sources = catalog_sources.own_sources()
    groups = {source.name: ["host"] for source in sources}
    providers = services.providers_of(catalog.build(sources, groups, lambda _host, variable: True if variable == "platform_postgresql" else None))
    entries = [entry for example in examples(page) for entry in example.get("platform_apps", {}).items()]
    assert entries
    for name, given in entries:
        app, problems = spec.parse(name, given)
        assert [*problems, *services.problems(app, providers)] == []


def test_the_guide_shows_the_tier_that_the_lab_runs():
    shown = examples("docs/guides/add-a-tier.md")
    for name in ("meta/tier.yml", "tasks/main.yml", "tasks/gate.yml"):
        assert yaml.safe_load((GREETER / name).read_text()) in shown, name
    assert descriptor.problems(shown[0]) == []


def test_the_offer_of_the_guide_gives_its_url():
    (example,) = [example for example in examples("docs/guides/add-a-tier.md") if "offers" in example]
    assert descriptor.problems(example) == []
    offer = descriptor.complete(example)["offers"]
    fields = services.fields_of("my-shop", {}, offer, {"addresses": {}}, "seed", "")
    assert services.fill(offer["values"]["url"], fields) == f"amqp://app_my_shop:{fields['password']}@queue:5672/my_shop"
