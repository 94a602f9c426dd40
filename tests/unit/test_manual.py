# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual: its links resolve, alerts have runbooks, playbooks are described, and it uses standard words."""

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
RULES = "etc/prometheus/platform/rules"
SECTIONS = ["Symptom", "Check", "Action", "Verification"]
# An alert's page has the good result in its Action.
SECTIONS_OF_ALERTS = (["Symptom", "Check", "Action"], ["Symptom", "Action"])
# What to write instead of each pattern. Names in code spans are exempt.
STANDARD_WORDS = {
    "roll back": r"(take|takes|taken|taking|took)( \w+){0,2} back|ways? back|(go|goes|going|went|gone) back",
    "again, recreate": r"anew",
    "fix": r"mend(s|ed|ing)?",
    "is stored": r"lies?|lying",
    "check, evaluate": r"judg(e|es|ed|ing)",
    "a poll, a check": r"(a|each|every) look|(two|five|between) looks",
    "setting": r"dials?",
    "timeout": r"patience",
    "lock host": r"keepers?",
    "last known good": r"(un)?proven",
    "configure": r"settl(e|es|ed|ing)",
    "dry run, drill": r"rehears\w+",
    "smoke test": r"trials?",
    "being updated": r"in work",
    "healthy": r"(is|are|be|was|were|not) well(?![ -](known|kept|defined|tested|above|below|within))",
    "notify": r"(tell|tells|told|telling) people|people (are|were) told",
    "expires": r"certificates? (that )?(has |have )?(end|ends|ended)",
    "the architecture": r"the house",
}


def files(*patterns: str) -> list[pathlib.Path]:
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


PAGES = files("README*.md", "CONTRIBUTING.md", "docs/**/*.md", "roles/*/README.md", "inventories/README.md", "images/README.md")
PAGES += files("tests/images/README.md")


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


def private_words(text: str) -> list[str]:
    prose = " ".join(re.sub(r"`[^`\n]*`|\]\([^)]*\)|\b[COV]\([^)]*\)|\{\{.*?\}\}", "_", text).split())
    found = [match[0] for match in re.finditer(rf"\b(?<![/.-])({'|'.join(STANDARD_WORDS.values())})(?![\w/-]|\.\w)", prose.lower())]
    return [f"{words!r}: write {standard}" for words in found for standard, pattern in STANDARD_WORDS.items() if re.fullmatch(pattern, words)]


def texts_of(node: t.Any, keys: t.Container[str]) -> t.Iterator[str]:
    """The texts under these keys, at any depth."""
    for key, value in node.items() if isinstance(node, dict) else enumerate(node) if isinstance(node, list) else ():
        if key in keys and not isinstance(value, dict):
            yield from (text for text in (value if isinstance(value, list) else [value]) if isinstance(text, str))
        else:
            yield from texts_of(value, keys)


def alert_rules(name: str, **changes: t.Any) -> list[dict[str, t.Any]]:
    groups = load(render("prometheus", f"{RULES}/{name}", "files", groups=inventory()[0], **changes))["groups"]
    return [rule for group in groups for rule in group["rules"] if "alert" in rule]


def test_links_resolve() -> None:
    assert [f"{page.relative_to(ROOT)}: {link}" for page in PAGES for link in broken_links(page)] == []


def test_a_missing_file_or_heading_is_a_broken_link(tmp_path: pathlib.Path) -> None:
    (tmp_path / "page.md").write_text("# A `title`\n[a](#a-title) [b](page.md#other) [c](gone.md) [d](https://example.org) `[e](code)`\n")
    assert list(broken_links(tmp_path / "page.md")) == ["page.md#other", "gone.md"]


def test_the_pages_that_the_code_names_exist() -> None:
    named = set()
    for path in files(*(f"{folder}/**/*" for folder in ("cli", "playbooks", "plugins", "programs", "roles"))):
        if path.suffix in (".py", ".yml", ".j2"):
            named.update(re.findall(r"docs/(?:design|guides|reference|runbooks)/[\w/-]+\.md", path.read_text("utf-8")))
    assert named and [name for name in named if not (ROOT / name).exists()] == []


def test_every_alert_links_to_its_runbook() -> None:
    described = [rule for path in files("roles/*/meta/tier.yml") for rule in load(path.read_text(encoding="utf-8")).get("alerts", [])]
    tiers = {"rule_groups": [{"name": "all", "rules": [*described, failing_alert("web"), *job_alerts("nightly")]}]}
    templates = files(f"roles/prometheus/templates/files/{RULES}/*.j2")
    # With all parts of monitoring, and two Alertmanagers.
    on = {"platform_observability": True, "prometheus_heartbeat_url": "https://example.org", "__prometheus_alertmanagers": ["a", "b"]}
    on["hostvars"] = {host: {**given, **on} for host, given in inventory()[1].items()}
    rules = [rule for path in templates for rule in alert_rules(path.stem, **on)] + alert_rules("tiers.yml", __prometheus_tiers=tiers)
    for rule in rules:
        assert rule["annotations"].get("runbook_url") == f"{REPOSITORY_URL}docs/runbooks/alerts/{rule['alert']}.md"
        assert rule["annotations"]["summary"]
    assert {rule["alert"] for rule in rules} == {page.stem for page in files("docs/runbooks/alerts/*.md")}


def test_rules_of_other_tiers_stay_as_they_are() -> None:
    rules = [{"alert": "CacheFull", "expr": "x"}, {"alert": "TierDown", "annotations": {"runbook_url": "https://example.org", "summary": "{{ $value }}"}}]
    tiers = {"rule_groups": [{"name": "cache", "rules": [{"record": "y", "expr": "x"}, *rules]}]}
    assert alert_rules("tiers.yml", __prometheus_tiers=tiers) == rules


def test_every_runbook_is_complete_and_in_the_index() -> None:
    index = (ROOT / "docs/runbooks.md").read_text(encoding="utf-8")
    for page in files("docs/runbooks/**/*.md"):
        sections = re.findall(r"(?m)^## (.*)", without_blocks(page))
        assert sections in (SECTIONS_OF_ALERTS if page.parent.name == "alerts" else [SECTIONS]), page
        assert f"]({page.relative_to(ROOT / 'docs')})" in index, page


def test_every_alert_has_a_good_result() -> None:
    """A notification links to the page, so its reader does not see the index."""
    result = re.compile(r"You are done when|alert resolves")
    assert [page.stem for page in files("docs/runbooks/alerts/*.md") if not result.search(without_blocks(page))] == []


def test_every_playbook_has_a_section_in_the_reference() -> None:
    sections = anchors(ROOT / "docs/reference/playbooks/README.md") - {"playbooks"}
    assert sections == {path.stem for path in files("playbooks/*.yml")}, "run tools/docs_playbooks.py"


def test_the_index_leads_with_the_most_used_playbooks() -> None:
    tool = runpy.run_path(str(ROOT / "tools/docs_playbooks.py"))
    listed = re.findall(r"(?m)^\| \[(\w+)\.yml\]", tool["page"](ROOT / "playbooks"))
    assert listed == [*tool["MOST_USED"], *(path.stem for path in files("playbooks/*.yml") if path.stem not in tool["MOST_USED"])]


def test_a_header_becomes_a_section(tmp_path: pathlib.Path) -> None:
    page = runpy.run_path(str(ROOT / "tools/docs_playbooks.py"))["page"]
    header = ["Does <it>. Safely.", "  run <it>      at once", "Options:", "- `a=<b>`: one", "  more"]
    (tmp_path / "one.yml").write_text("---\n" + "".join(f"# {line}\n" for line in header) + "\n# About the play.\n- hosts: all\n")
    written = page(tmp_path)
    assert "## one\n\nDoes &lt;it>. Safely.\n\n```sh\nrun <it>  # at once\n```\n\nOptions:\n\n- `a=<b>`: one\n  more\n\nSource:" in written
    assert "| [one.yml](#one) | Does &lt;it>. |" in written
    (tmp_path / "two.yml").write_text("---\n- hosts: all\n")
    with pytest.raises(SystemExit, match="two.yml has no header"):
        page(tmp_path)


def test_pages_options_and_task_names_use_standard_words() -> None:
    texts = [(page, without_blocks(page)) for page in PAGES]
    for patterns, keys in (
        (["roles/*/meta/argument_specs.yml"], {"description", "short_description"}),
        (["playbooks/**/*.yml", "roles/*/tasks/*.yml", "roles/*/handlers/*.yml"], {"name"}),
    ):
        texts += [(path, " | ".join(texts_of(load(path.read_text(encoding="utf-8")), keys))) for path in files(*patterns)]
    named = [(str(path.relative_to(ROOT)), text) for path, text in texts]
    assert [f"{name}: {word}" for name, text in named for word in private_words(text)] == []


def test_private_words_are_found_in_prose_only() -> None:
    assert len(private_words("The keeper takes it\nback. All is well.")) == 3
    assert private_words("Set rollout_keeper as well. `trial` is in tasks/settle.yml, and proven.json is well known.") == []


def test_the_chart_shows_the_ratios_of_the_measurements() -> None:
    charts = runpy.run_path(str(ROOT / "tools/docs_charts.py"))
    ratios = charts["ratios_in"]((ROOT / "docs/measurements.md").read_text())
    assert len(ratios) > 5 and charts["bars"](ratios) == (ROOT / "docs/images/ratios.svg").read_text()
