# SPDX-License-Identifier: GPL-3.0-or-later
"""Which newer image an update chooses, and how the project records it."""

import dataclasses
import hashlib

import pytest
from plays import NOWHERE, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images import client
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import updating
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates import (
    change,
    offers,
    project_files,
    versions,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates.search import search
from corrente.inventory import Inventory
from corrente.project import Project

TAGS = "0.3.1 0.4.0 1.4 1.5 1.4.1 1.4.2 1.4.3 1.4.10 1.4.11-rc1 1.4.3-alpine 1.5.0 2.0.0 v1.4.4 latest 8.2 8.4"
VARIABLES = "inventories/prod/group_vars/all"


@pytest.mark.parametrize(
    ("tag", "policy", "major", "allowed", "beyond"),
    [
        ("1.4.2", "patch", 0, "1.4.10 1.4.3", "2.0.0 1.5.0"),
        ("1.4.3", "minor", 0, "1.5.0 1.4.10", "2.0.0"),
        ("1.4.3", "minor", 2, "1.4.10", "2.0.0 1.5.0"),
        ("1.5.0", "digest", 0, "", "2.0.0"),
        ("1.4.2-alpine", "minor", 0, "1.4.3-alpine", ""),
        ("v1.4.2", "patch", 0, "v1.4.4", ""),
        ("1.4", "patch", 0, "", "8.4 8.2 1.5"),
        ("1.4", "patch", 1, "1.5", "8.4 8.2"),
        ("0.3.0", "minor", 0, "0.3.1", "2.0.0 1.5.0 1.4.10 1.4.3 1.4.2 1.4.1 0.4.0"),
        ("latest", "minor", 0, "", ""),
    ],
)
def test_a_policy_allows_some_tags(tag, policy, major, allowed, beyond):
    assert versions.newer(tag, TAGS.split(), policy, major) == (allowed.split(), beyond.split())


@pytest.mark.parametrize(
    ("reference", "text", "expected"),
    [
        ("shop:1", "\ufeffa: 'shop:1' # é\r\nb: [shop:1.2, my/shop:1]", "\ufeffa: 'N' # é\r\nb: [shop:1.2, my/shop:1]"),
        ("shop", "shop: {image: shop, uses: [shop]}", "shop: {image: N, uses: [shop]}"),
        ("shop", "\"{{ release_image | default('shop', true) }}\"", "\"{{ release_image | default('N', true) }}\""),
    ],
)
def test_only_the_reference_is_replaced(tmp_path, reference, text, expected):
    write_files(tmp_path, {"group_vars/all.yml": text})
    (file,) = project_files.replace(str(tmp_path), reference, "N")
    assert file.read_bytes().decode() == expected


def digest(tag):
    return f"sha256:{hashlib.sha256(tag.encode()).hexdigest()}"


def shop(tag):
    return f"r.org/shop:{tag}@{digest(tag)}"


@pytest.fixture
def project(tmp_path, monkeypatch):
    """Returns what reads it. Every repository has TAGS."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(client.Repository, "tags", lambda _self: TAGS.split())
    monkeypatch.setattr(client.Repository, "digest_of", lambda _self, tag: digest(tag))
    destination = images.Destination("127.0.0.1:5000")
    sources = {name: images.DEFAULT_SOURCES[name] for name in ("haproxy", "keepalived", "nginx", "redis")}
    locked = {name: {**images.inputs_of(text, destination), "digest": digest(name)} for name, text in sources.items()}
    apps = {
        "web": {"image": "r.org/shop:1.4.2", "hosts": "app", "update": "minor"},
        "worker": {"image": "r.org/shop:1.4.2", "hosts": "app"},
        "db": {"image": "mariadb:11", "hosts": "app", "stateful": True, "ports": [3306], "volumes": {"a": "/a"}},
        "blog": {"image": "r.org/blog:{{ 1 }}", "hosts": "app"},
        "off": {"image": "r.org/off:1.4.2", "hosts": "app", "update": False},
    }
    hosts = {group: {"hosts": {"node1": NOWHERE}} for group in ("app", "backup", "edge", "redis", "registry")}
    write_files(tmp_path, {"inventories/prod/hosts.yml": hosts, f"{VARIABLES}/apps.yml": {"platform_apps": apps}})
    write_files(tmp_path, {f"{VARIABLES}/images.lock.yml": images.text_of(locked, destination)})
    return lambda: Inventory(Project(tmp_path, "prod")).view("", "registry")


def searched(project, *only, running="1.4.2", tried=(), retry=False):
    return search(project(), [{"running": [shop(running)], "tried": dict(tried)}], only, retry)


def test_the_list(project):
    rows = [" ".join(line.split()) for line in offers.table(searched(project).found)]
    assert f"web, worker 1.4.2 patch 1.4.10 ({digest('1.4.10')[7:14]})" in rows
    assert "2.0.0 is outside the policy" in rows
    assert "db 11 patch none: its tag may lead to another major version" in rows
    assert "blog 1 patch none: no file of the inventory has its whole reference" in rows
    assert "off 1.4.2 none none: its policy is none" in rows
    assert f"redis 8.2 digest 8.2 ({digest('8.2')[7:14]})" in rows
    with pytest.raises(Problem, match="any of web, worker"):
        searched(project, "shop")


def result(tag, state, **more):
    update = change.Update("web", ["web"], "r.org/shop:1.4.2", shop(tag), shop(tag), {})
    return f"web {shop(tag)}", {"state": state, "update": dataclasses.asdict(update), "cause": "c", **more}


@pytest.mark.parametrize(
    ("tried", "options", "chosen"),
    [
        ([result("1.4.10", "begun")], {}, "1.4.10"),
        ([result("1.4.10", "failed")], {}, "1.4.3"),
        ([result("1.4.3", "failed")], {}, "1.4.10"),
        ([result("1.4.10", "failed"), result("1.4.3", "failed")], {}, None),
        ([result("1.4.10", "failed")], {"retry": True}, "1.4.10"),
        ([result("1.4.10", "waiting", outages=["web"])], {}, None),
        ([result("1.4.10", "deployed")], {}, None),
        ([result("1.4.3", "deployed")], {"running": "1.4.3"}, "1.4.3"),
        ([result("1.4.3", "begun")], {"running": "1.4.3"}, "1.4.3"),
    ],
)
def test_earlier_results_decide(project, tried, options, chosen):
    found = searched(project, "worker", tried=tried, **options)
    assert (found.due and found.due.chosen) == (chosen and shop(chosen))
    assert not (found.due and found.undeployed(found.due.entry))


def test_no_other_image_changes_with_an_update(project):
    assert searched(project, "redis").pins() == {"r.org/shop:1.4.2": shop("1.4.2")}
    found = searched(project, "redis", running="1.4.1")
    assert found.undeployed(found.due.entry) == ["web"]


@pytest.mark.parametrize("name", ["web", "redis", "nginx"])
def test_the_project_gets_what_the_rollout_had(project, monkeypatch, name):
    monkeypatch.setattr(images_fetch, "digest_of", lambda source, *_: digest(f"fresh: {source.fresh}"))
    due, before = searched(project, name).due, project().value("platform_images", {})
    update = change.prepared(due.entry, due.chosen, project())
    variables = change.variables_for(update, project())
    assert project().value("platform_images", {}) == before
    (file,) = change.record(update, project())
    assert {key: project().value(key, {}) for key in variables} == variables
    assert digest({"web": "1.4.10", "redis": "8.2", "nginx": "fresh: True"}[name]) in file.read_text()
    tried = {due.key(due.chosen): {"state": "deployed", "update": dataclasses.asdict(update)}}
    assert not searched(project, name, running="1.4.10", tried=tried).due


def planned(state, unavailable=False):
    return {"new": [], "roll": ["a"], "members": {"a": {"state": state}}, "unavailable": unavailable}


@pytest.mark.parametrize(
    ("tiers", "apps", "accepted", "refusal"),
    [
        ({"web": planned("changed"), "edge": planned("reload")}, ["web"], [], ""),
        ({"web": planned("changed"), "blog": planned("changed")}, ["web"], [], "changes of blog"),
        ({"web": planned("changed"), "edge": planned("changed", True)}, [], [], "would interrupt edge"),
        ({"web": planned("changed"), "edge": planned("changed", True)}, [], ["edge"], ""),
    ],
)
def test_a_plan_with_more_than_the_update_is_refused(tiers, apps, accepted, refusal):
    assert [refusal in text for text in updating.refusals({"tiers": tiers}, apps, accepted)] == [True] * bool(refusal)


def test_all_pages_of_tags_are_read(monkeypatch):
    pages = {
        "https://r.org/v2/a/tags/list?n=1000": ({"Link": '</v2/a/tags/list?last=1>; rel="next"'}, b'{"tags": ["1"]}'),
        "https://r.org/v2/a/tags/list?last=1": ({}, b'{"tags": ["2", "{{ 3 }}"]}'),
    }
    monkeypatch.setattr(client.Repository, "exchange", lambda _self, _method, url, *_: client.Answer(200, *pages[url]))
    assert client.Repository("r.org", "https://r.org", "a", None, None).tags() == ["1", "2"]
