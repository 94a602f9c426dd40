# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual: its links resolve, alerts have runbooks, and playbooks are described."""

from __future__ import annotations

import pathlib
import re
import runpy
import typing as t
import urllib.parse

import pytest
import yaml
from templates import inventory, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import failing_alert, job_alerts

ROOT = pathlib.Path(__file__).resolve().parents[2]
REPOSITORY_URL = "https://github.com/novacorrente/platform/blob/main/"
ALERTS = "docs/runbooks/alerts.md"
NAMED = re.compile(r"(?<![\w/.-])(docs/[\w/.-]+?\.md|(?:inventories|roles/\w+)/README\.md)(?:#([\w-]+))?")
RULES = "etc/prometheus/platform/rules"


def files(*patterns: str) -> list[pathlib.Path]:
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


PAGES = files("README*.md", "CONTRIBUTING.md", "docs/**/*.md", "roles/*/README.md", "inventories/README.md", "images/README.md")
PAGES += files("SECURITY.md", "examples/**/*.md", "tests/images/README.md")


def load(text: str) -> t.Any:
    return yaml.load(text, Loader=getattr(yaml, "CBaseLoader", yaml.BaseLoader))


def without_blocks(page: pathlib.Path) -> str:
    return re.sub(r"(?s)```.*?```", "", page.read_text(encoding="utf-8"))


def anchors(page: pathlib.Path) -> set[str]:
    titles = re.findall(r"(?m)^#+ (.*)", without_blocks(page))
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def broken_links(page: pathlib.Path) -> t.Iterator[str]:
    for link in re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", without_blocks(page))):
        url = urllib.parse.urlsplit(link)
        target = page.parent / url.path if url.path else page
        if not url.scheme and (not target.exists() or (url.fragment and target.suffix == ".md" and url.fragment not in anchors(target))):
            yield link


def alert_rules(name: str, **changes: t.Any) -> list[dict[str, t.Any]]:
    groups = load(render("prometheus", f"{RULES}/{name}", "files", groups=inventory()[0], **changes))["groups"]
    return [rule for group in groups for rule in group["rules"] if "alert" in rule]


def test_links_resolve() -> None:
    assert [f"{page.relative_to(ROOT)}: {link}" for page in PAGES for link in broken_links(page)] == []


def test_a_missing_file_or_heading_is_a_broken_link(tmp_path: pathlib.Path) -> None:
    (tmp_path / "page.md").write_text("# A `title`\n[a](#a-title) [b](page.md#other) [c](gone.md) [d](https://example.org) `[e](code)`\n")
    assert list(broken_links(tmp_path / "page.md")) == ["page.md#other", "gone.md"]


def test_an_exercise_stops_a_tier_on_a_host_that_has_it() -> None:
    page = (ROOT / "docs/guides/lab.md").read_text()
    stopped = re.findall(r"novacorrente-lab-(\w+) .*novacorrente\.tier=(\w+)", page)
    assert stopped and [(host, tier) for host, tier in stopped if host not in inventory()[0][tier]] == []


def test_the_pages_and_headings_that_are_named_exist() -> None:
    """In messages, comments, alerts, project files and pages. A path within another project's URL is not ours."""
    folders = ".github changelogs cli docs examples images inventories meta playbooks plugins programs roles tools"
    paths = files("*.*", "Makefile", *(f"{folder}/**/*" for folder in folders.split()))
    text = "\n".join(path.read_text("utf-8", "ignore") for path in paths if path.is_file() and path.suffix != ".pyc")
    named = set(NAMED.findall(text.replace(REPOSITORY_URL, " "))) - {("docs/offline-mode.md", "")}  # OSV-Scanner's
    assert {("docs/validation.md", ""), ("docs/guides/domains.md", "a-load-balancer")} <= named
    assert [name for name, _anchor in named if not (ROOT / name).exists()] == []
    assert [(name, anchor) for name, anchor in named if anchor and anchor not in anchors(ROOT / name)] == []


def test_every_alert_links_to_its_runbook() -> None:
    described = [rule for path in files("roles/*/meta/tier.yml") for rule in load(path.read_text(encoding="utf-8")).get("alerts", [])]
    tiers = {"rule_groups": [{"name": "all", "rules": [*described, failing_alert("web"), *job_alerts("nightly")]}]}
    templates = files(f"roles/prometheus/templates/files/{RULES}/*.j2")
    # With all parts of monitoring, and two Alertmanagers.
    on = {"platform_observability": True, "prometheus_heartbeat_url": "https://example.org", "__prometheus_alertmanagers": ["a", "b"]}
    on["hostvars"] = {host: {**given, **on} for host, given in inventory()[1].items()}
    rules = [rule for path in templates for rule in alert_rules(path.stem, **on)] + alert_rules("tiers.yml", __prometheus_tiers=tiers)
    for rule in rules:
        assert rule["annotations"].get("runbook_url") == f"{REPOSITORY_URL}{ALERTS}#{rule['alert'].lower()}"
        assert rule["annotations"]["summary"]
    # The scan of the images sends its alert without a rule.
    names = {"ImagesVulnerable", *(rule["alert"] for rule in rules)}
    assert re.findall(r"(?m)^## (.*)", without_blocks(ROOT / ALERTS)) == sorted(names)


def test_rules_of_other_tiers_stay_as_they_are() -> None:
    rules = [{"alert": "CacheFull", "expr": "x"}, {"alert": "TierDown", "annotations": {"runbook_url": "https://example.org", "summary": "{{ $value }}"}}]
    tiers = {"rule_groups": [{"name": "cache", "rules": [{"record": "y", "expr": "x"}, *rules]}]}
    assert alert_rules("tiers.yml", __prometheus_tiers=tiers) == rules


def test_every_runbook_is_in_the_index() -> None:
    index = (ROOT / "docs/runbooks.md").read_text(encoding="utf-8")
    for page in files("docs/runbooks/**/*.md"):
        assert re.search(rf"\]\({page.relative_to(ROOT / 'docs')}[#)]", index), page


def test_every_playbook_has_a_section_in_the_reference() -> None:
    sections = anchors(ROOT / "docs/reference/playbooks/README.md") - {"playbooks"}
    assert sections == {path.stem for path in files("playbooks/*.yml")}, "run tools/docs_playbooks.py"


def test_a_header_becomes_a_section(tmp_path: pathlib.Path) -> None:
    page = runpy.run_path(str(ROOT / "tools/docs_playbooks.py"))["page"]
    header = ["Does <it>. See docs/a.md#b.", "  run <it>      at once", "Options:", "- `a=<b>`: one", "  more"]
    (tmp_path / "one.yml").write_text("---\n" + "".join(f"# {line}\n" for line in header) + "\n# About the play.\n- hosts: all\n")
    written = page(tmp_path)
    assert "## one\n\nDoes &lt;it>. See [a.md](../../a.md#b).\n\n```sh\nrun <it>  # at once\n```\n\n- `a=<b>`: one\n  more\n" in written
    (tmp_path / "two.yml").write_text("---\n- hosts: all\n")
    with pytest.raises(SystemExit, match="two.yml has no header"):
        page(tmp_path)


def test_the_chart_shows_the_ratios_of_the_measurements() -> None:
    charts = runpy.run_path(str(ROOT / "tools/docs_charts.py"))
    ratios = charts["ratios_in"]((ROOT / "docs/measurements.md").read_text())
    assert len(ratios) > 5 and charts["bars"](ratios) == (ROOT / "docs/images/ratios.svg").read_text()
