# SPDX-License-Identifier: GPL-3.0-or-later
"""Which newer image an update chooses, and how the project records it."""

import dataclasses
import hashlib
import json
import re
import types

import owner_system
import pytest
import yaml
from plays import NOWHERE, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images import client
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import load
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates import (
    ages,
    change,
    offers,
    origins,
    project_files,
    versions,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates.search import search
from corrente.commands import update as update_verb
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
        ("shop:1", "\ufeffb: é # shop:1\r\na: 'shop:1'\r\nc: shop:1", "\ufeffb: é # shop:1\r\na: 'N'\r\nc: shop:1"),
        ("shop", "a: &shop shop\nuses: [shop]", "a: &shop N\nuses: [shop]"),
        ("shop", "a: \"{{ b['shop'] | default('shop') }}\"", "a: \"{{ b['shop'] | default('N') }}\""),
        ("shop:1", "b: &b shop:1\na: *b", "b: &b N\na: *b"),
        ("shop:1", "b: &b {a: shop:1}\n<<: *b", "b: &b {a: N}\n<<: *b"),
        ("shop:1", "b: &b {a: shop:1}\n<<: *b\na: shop:1", "b: &b {a: shop:1}\n<<: *b\na: N"),
        ("shop:1", "a: >-\n  shop:1\n", "a: >-\n  N\n"),
    ],
)
def test_only_the_reference_is_replaced(tmp_path, reference, text, expected):
    write_files(tmp_path, {"group_vars/all.yml": text})
    (file,) = project_files.replace(str(tmp_path), [["a"]], reference, "N")
    assert file.read_bytes().decode() == expected


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"a": {"image": "shop:1"}, "b": "shop:1"}, ["a.image"]),
        ({"a": {"image": "{{ given | default(b.c, true) }}"}, "b": {"c": "shop:1", "d": "shop:1"}}, ["b.c"]),
        ({"a": {"image": "{{ b['c-d'] }}"}, "b": {"c-d": "{{ e | trim }}"}, "e": "shop:1"}, ["e"]),
        ({"a": {"image": "{{ b.get(stage) }}"}, "b": {"prod": "shop:1", "test": "shop:2"}}, ["b.prod"]),
        ({"a": "{{ b | combine(c) }}", "b": {"other": "shop:1"}, "c": {"image": "shop:1"}}, ["c.image"]),
        ({"a": {"image": "shop:{{ 1 }}"}, "b": "shop:1"}, []),
        ({"a": "{{ a.b }}"}, []),
    ],
)
def test_templates_lead_to_the_variable_with_the_reference(variables, expected):
    assert [".".join(keys) for keys in origins.origins_of(variables, [["a", "image"]], "shop:1")] == expected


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
    monkeypatch.setattr(ages, "built_at", lambda _repository, _digest: None)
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


def answer(tiers, tried=(), earlier=()):
    """Of the module image_update. ``tiers`` has the image of each, and ``earlier`` those of the rollouts of web."""
    current = {tier: [image] for tier, image in tiers.items()}
    before = {"web": [[image] for image in earlier]}
    return {"running": list(tiers.values()), "tiers": current, "earlier": before, "tried": dict(tried)}


def searched(project, *only, running="1.4.2", tried=(), earlier=(), retry=False):
    return search(project(), [answer(dict.fromkeys(["web", "worker"], shop(running)), tried, earlier)], only, retry)


def in_rollout(project, found):
    """The image of each application in the rollout of the update that is due."""
    view, update = project(), change.prepared(found.due.entry, found.due.chosen, project())
    variables = {**view.variables, **change.variables_for(update, view)}
    variables["__update_images"] = found.images(found.due.entry, update)
    changed = load.Inventory(variables, view.templar.copy_with_new_env(available_variables=variables))
    return {name: changed.application(name, ["image"])["image"] for name in view.applications()}


def test_the_list(project):
    rows = [" ".join(line.split()) for line in offers.table(searched(project).found)]
    assert f"web, worker 1.4.2 patch 1.4.10 ({digest('1.4.10')[7:14]})" in rows
    assert rows[2:4] == ["1.5.0 is outside the policy", "2.0.0 is outside the policy"]
    assert "db 11 patch none: its tag may lead to another major version" in rows
    assert "blog 1 patch none: no file of the inventory has its whole reference" in rows
    assert "off 1.4.2 none none: its policy is none" in rows
    assert f"redis 8.2 digest 8.2 ({digest('8.2')[7:14]})" in rows
    with pytest.raises(Problem, match="any of web, worker"):
        searched(project, "shop")


def test_the_list_for_scripts(project, monkeypatch, capfd):
    found = searched(project, "web")
    monkeypatch.setattr(update_verb, "searched", lambda *_given: found)
    monkeypatch.setattr("corrente.project.chosen", lambda: types.SimpleNamespace(announce=lambda *_given: None))
    update_verb.update_command.main(["--check", "--json"], standalone_mode=False)
    # Pytest's sys.stdout is not the descriptor that the verb redirects, so it has the table too.
    document = json.loads("{" + capfd.readouterr().out.partition("{")[2])
    (image,) = document["images"]
    assert document["ok"] and (image["names"], image["update"]) == (["web", "worker"], shop("1.4.10"))
    assert image["outside_policy"] == ["1.5.0", "2.0.0"]


def test_people_are_notified_once_of_each_series(project):
    found = searched(project, "web", tried={"web 2": {"state": "announced"}})
    assert [(offer.entry.name, series) for offer, series in found.unannounced] == [("web", ["1.5"])]


def test_the_inventory_sets_the_days_to_wait(project, tmp_path):
    write_files(tmp_path, {f"{VARIABLES}/wait.yml": {"platform_update_wait_days": 3}})
    assert not searched(project, "web").due
    assert searched(project, "web", retry=True).due.chosen == shop("1.4.10")
    write_files(tmp_path, {f"{VARIABLES}/wait.yml": {"platform_update_wait_days": "a week"}})
    with pytest.raises(Problem, match="platform_update_wait_days"):
        searched(project, "web")


def result(tag, state, **more):
    update = change.Update("web", ["web"], "r.org/shop:1.4.2", shop(tag), shop(tag), {})
    return f"web {shop(tag)}", {"state": state, "update": dataclasses.asdict(update), "cause": "c", **more}


def rolled(tag, **fields):
    key, stored = result(tag, "rolled")
    return f"{key} rollout", {"state": "rolled", "update": {**stored["update"], **fields}}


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
        # A rollout may have migrated the data. It failed, or was killed and the image has failed its test since.
        ([result("1.4.10", "failed", cause="its rollout has failed: web")], {}, None),
        ([rolled("1.4.10"), result("1.4.10", "failed")], {}, None),
        ([rolled("1.4.10"), result("1.4.10", "begun")], {}, "1.4.10"),
        ([rolled("1.4.10"), result("1.4.10", "failed")], {"retry": True}, "1.4.10"),
        ([rolled("1.4.3"), result("1.4.3", "failed")], {}, "1.4.10"),
        # The registry has removed that tag since, or the application had another name.
        ([rolled("1.4.11")], {}, None),
        ([rolled("1.4.11", name="old", apps=["old"])], {}, None),
        ([rolled("1.4.11", name="other", apps=["other"], followed="r.org/shop:1.4.1")], {}, "1.4.10"),
        # By hand.
        ([result("1.4.10", "failed")], {"earlier": [shop("1.4.10")]}, None),
        ([], {"earlier": [shop("1.4.10")]}, None),
        ([], {"earlier": [shop("1.4.1"), shop("1.4.2"), shop("2.0.0")]}, "1.4.10"),
    ],
)
def test_earlier_results_decide(project, tried, options, chosen):
    found = searched(project, "worker", tried=tried, **options)
    assert (found.due and found.due.chosen) == (chosen and shop(chosen))
    assert not (found.due and found.undeployed(found.due.entry))


def test_no_other_image_changes_with_an_update(project):
    assert in_rollout(project, searched(project, "redis"))["worker"] == shop("1.4.2")
    found = searched(project, "redis", running="1.4.1")
    assert found.undeployed(found.due.entry) == ["web"]


MOVED = f"r.org/shop:1.4.2@{digest('before the tag moved')}"


@pytest.mark.parametrize("tiers", [{"web": shop("1.4.2"), "worker": MOVED}, {"web": MOVED, "worker": shop("1.4.2")}])
def test_applications_with_one_tag_keep_their_own_digests(project, tiers):
    found = search(project(), [answer(tiers)], ["redis"], False)
    assert not found.undeployed(found.due.entry)
    assert in_rollout(project, found).items() >= tiers.items()


def test_a_tag_that_has_moved_reaches_the_application_that_lacks_it_and_never_moves_one_back(project):
    def offered(web, worker):
        found = search(project(), [answer({"web": web, "worker": worker}, earlier=[worker, web])], ["web"], False)
        (offer,) = found.found
        offer.newer = [reference for reference in offer.newer if ":1.4.2@" in reference]
        offers.choose(offer, {}, [], False)
        return offer.chosen

    assert offered(shop("1.4.2"), MOVED) == shop("1.4.2")
    assert offered(MOVED, shop("1.4.2")) == ""


@pytest.mark.parametrize(
    ("hosts", "undeployed"),
    [
        ([{"web": shop("1.4.3"), "worker": shop("1.4.2")}], "web"),
        ([{"web": shop("1.4.2")}, {"web": shop("1.4.3")}], "web"),
        ([{"web": shop("1.4.2")}, {"web": MOVED}], "web"),
        ([{"web": f"r.org/other:1.4.2@{digest('1')}"}], "web"),
        ([{"edge": f"haproxy@{digest('newer')}", "x": f"haproxy@{digest('haproxy')}"}], "haproxy"),
    ],
    ids=["one application", "one host", "one host with the same tag", "another repository", "the platform"],
)
def test_no_update_begins_while_a_member_runs_another_image_than_the_checkout_names(project, hosts, undeployed):
    found = search(project(), map(answer, hosts), ["redis"], False)
    assert found.undeployed(found.due.entry) == [undeployed]


def test_an_update_that_has_reached_one_host_is_finished_first(project):
    tried = [result("1.4.3", "begun", time=1)]
    tried[0][1]["update"]["replaces"] = [digest("1.4.2")]
    found = search(project(), [answer({"web": shop("1.4.3")}, tried), answer({"web": shop("1.4.2")})], [], False)
    assert found.due.chosen == shop("1.4.3") and not found.undeployed(found.due.entry)
    # Somebody has deployed a newer image there since.
    found = search(project(), [answer({"web": shop("1.4.3")}, tried), answer({"web": shop("1.4.10")})], [], False)
    assert found.undeployed(found.due.entry) == ["web"]


REDIS = "docker.io/library/redis:8.2.1"


@pytest.fixture
def with_cache(project, tmp_path, monkeypatch):
    """Returns what gives the project an application that has the image of the platform's Redis."""
    monkeypatch.setattr(client.Repository, "tags", lambda _self: ["8.2.1", "8.2.2"])
    destination, lock = images.Destination("127.0.0.1:5000"), tmp_path / VARIABLES / "images.lock.yml"
    locked = {**images.locked_in(lock.read_text(), "")[0], "redis": {"source": REDIS, "digest": digest("8.2.1")}}
    lock.write_text(images.text_of(locked, destination))

    def write(image, policy):
        cache = f"{{image: {image}, hosts: app, update: {policy}, env: {{HELPER: {REDIS}}}}}"
        file = tmp_path / VARIABLES / "apps.yml"
        file.write_text(f"registry_sources: {{redis: &redis {REDIS}}}\nplatform_apps: {{cache: {cache}}}\n")
        return file

    return write


@pytest.mark.parametrize(("name", "policy"), [("redis", "none"), ("redis", "patch"), ("cache", "patch")])
def test_an_equal_reference_of_another_entry_stays(project, with_cache, name, policy):
    file = with_cache(REDIS, policy)
    expected = yaml.safe_load(file.read_text())
    found = search(project(), [answer({"cache": f"{REDIS}@{digest('8.2.1')}"})], [name], False)
    assert in_rollout(project, found)["cache"].endswith(digest("8.2.2" if name == "cache" else "8.2.1"))
    change.record(change.prepared(found.due.entry, found.due.chosen, project()), project())
    if name == "redis":
        expected["registry_sources"]["redis"] = "docker.io/library/redis:8.2.2"
    else:
        expected["platform_apps"]["cache"]["image"] = found.due.chosen
    assert yaml.safe_load(file.read_text()) == expected


def test_an_update_locks_the_servers_version_with_its_image(project, with_cache, monkeypatch):
    with_cache(REDIS, "none")
    monkeypatch.setattr(change, "version_entry", lambda name, entry, *_more: {"version": f"{name} {entry['digest']}"})
    due = search(project(), [], ["redis"], False).due
    update = change.prepared(due.entry, due.chosen, project())
    deployed = change.variables_for(update, project())["registry_locked"]["redis"]
    change.record(update, project())
    assert deployed["version"] == f"redis {digest('8.2.2')}"
    assert project().value("registry_locked", {})["redis"] == deployed


@pytest.mark.parametrize("image", ["*redis", '"{{ registry_sources.redis }}"', '"{{ platform_images.redis }}"'])
def test_an_application_that_follows_an_image_of_the_platform_can_hold_it_back(project, with_cache, image):
    with_cache(image, "none")
    found = search(project(), [], ["redis", "cache"], False)
    assert not found.due and re.fullmatch("redis, cache .* its policy is none", offers.table(found.found)[-1])
    with_cache(image, "patch")
    found = search(project(), [], ["redis", "cache"], False)
    assert [offer.entry.name for offer in found.found if offer.chosen] == ["redis"]
    assert in_rollout(project, found)["cache"].endswith(digest("8.2.2"))
    assert change.prepared(found.due.entry, found.due.chosen, project()).title.startswith("redis, cache 8.2.2")


def test_no_update_is_deployed_that_the_project_could_record_for_only_one_application(project, tmp_path):
    apps = {"web": {"image": "r.org/shop:1.4.2"}, "worker": {"image": "r.org/shop:1.4.{{ 2 }}"}}
    entries = {name: {**entry, "hosts": "app"} for name, entry in apps.items()}
    write_files(tmp_path, {f"{VARIABLES}/apps.yml": {"platform_apps": entries}})
    assert not searched(project, "web").due


def test_presets_are_updated_as_applications(project, tmp_path):
    hosts = {group: {"hosts": {"node1": NOWHERE}} for group in ("backup", "edge", "frontend")}
    named = {"platform_images": {**owner_system.IMAGES, "frontend": shop("1.4.2")}}
    named["platform_update_policies"] = {"frontend": "minor"}
    write_files(tmp_path, {"inventories/prod/hosts.yml": hosts, f"{VARIABLES}/apps.yml": named})
    (tmp_path / VARIABLES / "images.lock.yml").unlink()
    found = search(project(), [], ["frontend"], False)
    assert [offer.entry.apps for offer in found.found if offer.chosen] == [["frontend"]]
    assert in_rollout(project, found) == {"frontend": shop("1.5.0")}
    change.record(change.prepared(found.due.entry, found.due.chosen, project()), project())
    assert project().value("platform_images", {})["frontend"] == shop("1.5.0")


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


def test_all_pages_of_tags_are_read(monkeypatch):
    pages = {
        "https://r.org/v2/a/tags/list?n=1000": ({"Link": '</v2/a/tags/list?last=1>; rel="next"'}, b'{"tags": ["1"]}'),
        "https://r.org/v2/a/tags/list?last=1": ({}, b'{"tags": ["2", "{{ 3 }}"]}'),
    }
    monkeypatch.setattr(client.Repository, "exchange", lambda _self, _method, url, *_: client.Answer(200, *pages[url]))
    assert client.Repository("r.org", "https://r.org", "a", None, None).tags() == ["1", "2"]
