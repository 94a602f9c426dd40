# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of the README and the guides are accepted as they are printed."""

from __future__ import annotations

import pathlib
import re
import shlex
import textwrap

import corrente_commands
import pytest
import runbook_text
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import extension, services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, descriptor
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sources as catalog_sources

ROOT = pathlib.Path(__file__).resolve().parents[2]
GREETER = ROOT / "tests" / "e2e" / "three_hosts" / "roles" / "greeter"
PAGES = [*ROOT.glob("README*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("roles/*/README.md")]


def examples(page):
    return [yaml.safe_load(textwrap.dedent(block)) for block in re.findall(r"(?s)```yaml\n(.*?)```", (ROOT / page).read_text())]


@pytest.mark.parametrize("page", ["deploy-an-application", "kubernetes", "lab"])
def test_the_applications_are_valid(page):
    sources = catalog_sources.own_sources()
    groups = {source.name: ["host"] for source in sources}
    providers = services.providers_of(catalog.build(sources, groups))
    shown = examples(f"docs/guides/{page}.md")
    entries = [entry for example in shown for entry in example.get("platform_apps", {}).items()]
    assert entries
    for name, given in entries:
        given = extension.extended(name, given, dict(entries)[given["extends"]]) if "extends" in given else given
        app, problems = spec.parse(name, given)
        assert [*problems, *services.problems(app, providers)] == []


def test_corrente_accepts_the_commands(tmp_path, monkeypatch):
    """A verb without arguments is only a name."""
    monkeypatch.chdir(tmp_path)
    for name in ("shop.dump", ".env.production", "docker-compose.yml", "compose.yaml", "compose.prod.yaml", "FILE"):
        (tmp_path / name).touch()
    text = "".join(page.read_text() for page in PAGES).replace("\\\n", "")
    lines = re.findall(r"(?m)(?:^[ $]*|`)corrente (?!db [\w-]+`)([a-z][a-z-]+ [^`\n]+)", text)
    assert len(lines) > 100
    for line in lines:
        words = shlex.split(line, comments=True)
        corrente_commands.check(words)
        assert words[0] != "playbook" or words[1] == "NAME" or (ROOT / f"playbooks/{words[1]}.yml").exists(), line


@pytest.mark.parametrize("name", ["README.md", "README.pt-BR.md"])
def test_the_readme_shows_real_output(name):
    """A host test checks the tutorial's. failed_canary.txt is from the journey's log, tests/output/one-host.log."""
    tutorial = runbook_text.session((ROOT / "docs/tutorial.md").read_text())
    (_command, canary), *others = runbook_text.session((ROOT / name).read_text())
    recorded = (ROOT / "tests/standins/failed_canary.txt").read_text()
    assert runbook_text.is_output(canary, recorded) and {*canary.splitlines()} <= {"...", *recorded.splitlines()}
    assert others and {*others} <= {*tutorial}


def test_the_guide_shows_the_tier_that_the_lab_runs():
    shown = examples("docs/reference/tier-descriptor.md")
    for name in ("meta/tier.yml", "tasks/main.yml", "tasks/gate.yml"):
        assert yaml.safe_load((GREETER / name).read_text()) in shown, name
    assert descriptor.problems(shown[0]) == []


def test_the_offer_of_the_guide_gives_its_url():
    (example,) = [example for example in examples("docs/reference/tier-descriptor.md") if "offers" in example]
    assert descriptor.problems(example) == []
    offer = descriptor.complete(example)["offers"]
    fields = services.fields_of("my-shop", {}, offer, {"addresses": {}}, "seed", "")
    assert services.fill(offer["values"]["url"], fields) == f"amqp://app_my_shop:{fields['password']}@queue:5672/my_shop"
