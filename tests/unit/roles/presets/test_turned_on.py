# SPDX-License-Identifier: GPL-3.0-or-later
"""Which presets an inventory turns on, and on which hosts."""

import pytest
import yaml
from owner_system import IMAGES, System, deployable, prod
from plays import write_files

FRONT, ALL = ["node1", "node2"], ["node1", "node2", "node3"]
PROD = {"api": FRONT, "frontend": FRONT, "worker": ["node2", "node3"], "scheduler": ["node1", "node3"], "applier": ALL}


def app(name, hosts):
    return {"platform_apps": {name: {"image": "example.org/own:1", "hosts": hosts}}}


def lacking(image):
    images = {name: each for name, each in IMAGES.items() if name != image}
    return {"platform_images": images, "registry_sources": {}}


def without(*names):
    return {name: hosts for name, hosts in PROD.items() if name not in names}


CASES = {
    "prod": ({}, PROD),
    "before the images are built": ({"platform_images": {}}, PROD),
    "an own entry wins": (app("worker", "worker"), without("worker")),
    "an own entry wins on other hosts too": (app("scheduler", "edge"), without("scheduler")),
    "an own api has no outbox": (app("api", "api"), without("api", "applier")),
    "a borrowed group": ({**app("mailer", "worker"), **lacking("pipeline")}, without("worker")),
    "a shared group": (app("mailer", "worker"), PROD),
    "a borrowed group frontend": (app("shop", "frontend"), without("frontend")),
    "no image of the frontend": (lacking("frontend"), without("frontend")),
    "the frontend is off": ({"frontend_enabled": False}, without("frontend")),
    "the applier is off": ({"neo4j_applier": False}, without("applier")),
}


@pytest.mark.parametrize(("variables", "expected"), CASES.values(), ids=CASES)
def test_the_variables_decide(tmp_path, variables, expected):
    system = prod(tmp_path, **variables)
    assert system.presets() == expected
    assert {name: sorted(entry["hosts"]) for name, entry in system.catalog().items() if entry["example"]} == expected


@pytest.mark.parametrize(
    ("group", "gone"),
    [("api", ["api", "applier"]), ("frontend", ["frontend"]), ("mongodb", ["applier"]), ("neo4j", ["applier"])],
)
def test_the_groups_decide(tmp_path, group, gone):
    path = deployable(tmp_path)
    hosts = yaml.safe_load((path / "hosts.yml").read_text())
    del hosts["all"]["children"][group]
    write_files(path, {"hosts.yml": hosts})
    system = System(path)
    assert system.presets() == without(*gone)
    assert all(system.environment(name) for name in without("frontend", *gone))


def test_a_host_can_do_without_its_applier(tmp_path):
    system = prod(tmp_path, {"host_vars/node2.yml": {"neo4j_applier": False}})
    assert [sorted(system.catalog(host)["applier"]["hosts"]) for host in ALL] == [["node1", "node3"]] * 3


def test_an_extra_tier_keeps_the_name_frontend(tmp_path):
    hooks = {"tasks/main.yml": [], "tasks/gate.yml": []}
    write_files(tmp_path / "site", {"meta/tier.yml": {"title": "the site", "kind": "application"}, **hooks})
    system = prod(tmp_path, platform_extra_tiers={"frontend": str(tmp_path / "site")})
    assert (system.presets(), system.catalog()["frontend"]["title"]) == (without("frontend"), "the site")


def test_metrics_replace_the_comparison_of_answers_for_the_named_preset_only(tmp_path):
    named = {"api": [{"name": "errors", "query": "up", "success_when": "> 0"}]}
    usual, measured = prod(tmp_path / "usual").catalog(), prod(tmp_path, platform_canary_metrics=named).catalog()
    assert ["canary" in each[name]["hooks"] for each in (usual, measured) for name in ("api", "frontend")] == [
        *(True, True),
        *(False, True),
    ]
    assert measured["api"]["update"]["canary"]


def test_without_the_preset_frontend_the_edge_serves_the_files_of_its_image(tmp_path):
    system = prod(tmp_path, frontend_enabled=False)
    assert system.evaluate("edge", "{{ [edge_nginx_image, edge_serves_files] }}") == [IMAGES["frontend"], True]


def test_with_the_preset_frontend_the_edge_serves_no_files(tmp_path):
    assert prod(tmp_path).evaluate("edge", "{{ [edge_nginx_image, edge_serves_files] }}") == [IMAGES["nginx"], False]
