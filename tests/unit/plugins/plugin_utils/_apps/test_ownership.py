# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes of settings that would leave data behind, and what follows from the records of applications."""

from __future__ import annotations

import subprocess

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host import applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import left_data, leftovers, numbered, ownership, records, relatives, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.probes import probe_plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory import watched_routes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.apps import check_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

GROUPS = {name: ["a"] for name in ("all", "app", "edge", "redis", "postgresql", "mongodb", "minio")} | {"far": ["b"]}
USES = {"postgresql": {}, "mongodb": {}, "s3": {}, "redis": {}}
WEB = {"image": "r/shop:1", "hosts": "app", "port": 80, "routes": ["/"], "uses": USES, "volumes": {"files": "/f"}}
WORKER = {"image": "r/shop:1", "hosts": "app", "uses": {"postgresql": {"database": "web"}}}
BLOG = {"image": "r/blog:1", "hosts": "app", "uses": ["postgresql"]}


def catalog_of(apps):
    catalog, problems = with_applications(own_sources(), apps, APP_ROLE, GROUPS, {}, "")
    assert problems == []
    return catalog


def wanted(apps, separate=True, declared=(), domain="shop.example"):
    catalog = catalog_of(apps)
    parsed = {name: spec.parse(name, entry)[0] for name, entry in apps.items()}
    return {name: records.wanted_of(parsed[name], catalog, lambda _: separate, declared, domain) for name in apps}


def refusals(before, after, allowed=()):
    found = ownership.problems({"a": before}, after, allowed)
    return " ".join(f"{problem.app} {problem.problem}. {problem.fix}" for problem, _host in found)


def using(**services):
    return {"web": {**WEB, "uses": {name: own for name, own in (USES | services).items() if own is not None}}}


@pytest.mark.parametrize(
    ("after", "way"),
    [
        ({"shop": WEB}, "set data_name: web in the entry of shop"),
        ({"shop": WEB}, "change its name back and run corrente rename web shop"),
        ({"shop": {**WEB, "image": "other:1"}}, "set data_name: web in the entry of shop"),
        ({"shop": {**WEB, "routes": ["/new"]}}, "set data_name: web in the entry of shop"),
        ({"web": {**WEB, "data_name": "other"}}, "set data_name: web in the entry of web"),
        (using(postgresql={"database": "new"}), "uses.postgresql: {database: web}"),
        (using(mongodb={"database": "new"}), "uses.mongodb: {database: web}"),
        (using(s3={"buckets": ["new"]}), "uses.s3: {buckets: ['web']}"),
        (using(redis={"database": "new"}), "uses.redis: {instance: queue, database: web}"),
        (using(redis={"instance": "cache"}), "uses.redis: {instance: queue, database: web}"),
        (using(postgresql=None), "uses.postgresql: {database: web}"),
        (using(postgresql={"url": "postgresql://u:p@db.example/web"}), "uses.postgresql: {database: web}"),
        ({**using(postgresql={"database": "new"}), "worker": WORKER}, "uses.postgresql: {database: web}"),
        ({"web": {**WEB, "volumes": {"uploads": "/f"}}}, "volumes.files: /f"),
        ({"web": {**WEB, "hosts": "far"}}, "keep web on a"),
    ],
)
def test_settings_that_leave_data_are_refused_with_both_ways_out(after, way):
    before, name = wanted({"web": WEB}), next(iter(after))
    shown = refusals(before, wanted(after))
    assert way in shown and f"--leave-data {name}" in shown
    assert refusals(before, wanted(after), [name]) == ""


@pytest.mark.parametrize(
    "after",
    [
        {"web": {**WEB, "image": "other:2", "volumes": {"files": "/elsewhere"}}},
        {"shop": {**WEB, "data_name": "web"}},
        using(s3={"buckets": ["web", "more"]}, postgresql={"pooling": "transaction"}),
        {**using(postgresql=None), "worker": WORKER},
        {"blog": BLOG},
    ],
)
def test_changes_that_keep_the_data_or_remove_the_application_pass(after):
    assert refusals(wanted({"web": WEB}), wanted(after)) == ""


def test_the_default_of_redis_and_the_volumes_of_an_image_count_too():
    assert "database: shared" in refusals(wanted({"web": WEB}, separate=False), wanted({"web": WEB}))
    before = wanted({"web": WEB}, declared=["/var/lib/one"])
    assert "image.var-lib-one" in refusals(before, wanted({"web": WEB}, declared=["/var/lib/other"]))
    assert refusals(before, wanted({"web": WEB}, declared=None)) == ""


@pytest.mark.parametrize(
    ("greeting", "after", "separate", "way"),
    [
        ("", {"web": WEB}, False, ""),
        ("", {"web": WEB}, True, "set uses.redis.database: '0' in the entry of web"),
        ("", using(redis={"database": "0"}), True, ""),
        (numbered.number_of("web"), {"web": WEB}, True, ""),
        (numbered.number_of("web"), {"shop": {**WEB, "data_name": "web"}}, False, "set uses.redis.database: '"),
        ("", {"shop": WEB}, False, "set data_name: web in the entry of shop"),
        ("", {"web": {**WEB, "data_name": "other"}}, False, "set data_name: web in the entry of web"),
        ("", {"page": {"image": "page", "hosts": "app"}}, False, ""),
    ],
)
def test_a_member_of_format_version_3_is_known_by_its_name_and_its_proxy(tmp_path, greeting, after, separate, way):
    proxy = f'    tcp-request content lua.greet "AUTH app_web ${{REDIS_PASSWORD}}|SELECT {greeting}"\n' * bool(greeting)
    record = {"ports": [], "uses": ["postgresql", "mongodb", "minio", "redis"]}
    write_files(tmp_path, {"live/app.json": record, "current/config/proxy/proxy.cfg": f"listen redis\n{proxy}"})
    before, after = {"web": applications.record_of(str(tmp_path))}, wanted(after, separate)
    assert way in refusals(before, after) and bool(way) == bool(refusals(before, after))
    assert refusals(before, after, after) == ""


@pytest.mark.parametrize(
    ("tier", "before", "allowed", "named"),
    [
        ("postgresql", {"web": WEB, "worker": WORKER}, [], "web,worker"),
        ("postgresql", {"web": WEB, "worker": WORKER}, ["web"], "worker"),
        ("mongodb", {"web": WEB, "worker": WORKER}, ["web"], ""),
        ("mongodb", {"worker": WORKER}, [], ""),
        ("postgresql", {}, [], ""),
    ],
)
def test_a_service_does_not_start_empty_under_applications_that_had_data_in_it(tier, before, allowed, named):
    found = ownership.emptied([tier], {"a": wanted(before)}, wanted({"web": WEB, "worker": WORKER}), allowed)
    assert [text.rpartition("leave_data=")[2] for text in found] == [f"{named}. Nothing is deleted."] * bool(named)


def test_two_releases_that_must_not_run_together_are_not_renamed_at_once():
    after = wanted({"shop": {**WEB, "data_name": "web", "strategy": "stop_first"}})
    assert "Deploy once without both" in refusals(wanted({"web": WEB}), after, ["shop"])


def test_a_data_name_that_another_application_has_is_refused():
    apps = {"web": WEB, "blog": {**BLOG, "data_name": "web"}}
    (problem,) = with_applications(own_sources(), apps, APP_ROLE, GROUPS, {}, "")[1]
    assert (problem.variable, problem.problem) == ("platform_apps.blog.data_name", "is also that of web")


def test_data_without_an_owner_are_listed_until_they_have_one_or_are_forgotten():
    left = wanted({"worker": WORKER})
    former = left_data.former_after([], {"a": wanted({"web": WEB, "worker": WORKER})}, left, ())
    assert [item["tier"] for item in former["web"]["data"]] == ["mongodb", "minio", "redis", "volumes"]
    assert list(former["web"]["accounts"]) == ["redis"] and "web/files on a" in left_data.warnings_of(former)[0]
    assert left_data.former_after([former, {}], {"a": left}, left, ()) == former
    assert left_data.former_after([former], {"a": left}, left, ["web"]) == {}
    assert left_data.former_after([former], {"a": left}, wanted({"shop": {**WEB, "data_name": "web"}}), ()) == {}


@pytest.mark.parametrize(
    ("after", "narrowed"),
    [
        ({"web": WEB}, False),
        (using(s3={"buckets": ["web", "more"]}), False),
        ({"web": {**WEB, "volumes": {}}}, False),
        (using(mongodb={"database": "new"}), True),
        (using(redis=None), True),
    ],
)
def test_rights_are_narrowed_after_a_release_that_had_more(after, narrowed):
    uses = {name: entry["uses"] for name, entry in catalog_of(after).items()}
    assert left_data.is_narrowed({"a": wanted({"web": WEB})}, wanted(after), uses) == narrowed


def test_the_firewall_admits_an_old_release_to_a_service_that_its_successor_drops():
    catalog = catalog_of(using(redis=None))
    for uses, clients in ((["redis"], ["web"]), ([], [])):
        found = leftovers.with_leftovers(catalog, {"a": {"apps": {"web": {"uses": uses}}}})
        assert [name for name in found["redis"]["clients"] if name == "web"] == clients


@pytest.mark.parametrize(
    ("one", "other", "related"),
    [
        ({"image": "r/shop:1"}, {"image": "r/shop:2"}, True),
        ({"build": "."}, {"build": "./"}, True),
        ({"image": "a", "uses": ["postgresql"]}, {"image": "b", "uses": {"postgresql": {"database": "one"}}}, True),
        ({"image": "a", "volumes": {"v": "/v"}}, {"image": "b", "volumes": {"v": {"path": "/v", "from": "one"}}}, True),
        ({"image": "a", "uses": ["postgresql"]}, {"image": "b", "uses": ["postgresql"]}, False),
        ({"build": "one"}, {"build": "other"}, False),
    ],
)
def test_which_applications_are_one_release(one, other, related):
    apps = {"one": {**one, "hosts": "app"}, "other": {**other, "hosts": "app"}}
    found = wanted(apps)
    marks = {name: relatives.marks_of(spec.parse(name, apps[name])[0], found[name]["data"], None) for name in apps}
    assert relatives.groups_of(marks) == ([["one", "other"]] if related else [])


def test_a_worker_is_deployed_with_the_migration_of_its_code():
    apps = {"web": {**WEB, "before_deploy": "migrate"}, "worker": WORKER, "blog": {**BLOG, "before_deploy": "migrate"}}
    apps = {name: spec.parse(name, entry)[0] for name, entry in apps.items()}
    assert [relatives.companions(name, apps) for name in apps] == [[], ["web"], []]


@pytest.mark.parametrize(
    ("tiers", "only", "held"),
    [
        (["postgresql"], "", ["web", "worker", "blog"]),
        (["postgresql"], "web", ["web", "worker"]),
        (["mongodb"], "web.orders", ["web"]),
        (["mongodb"], "website", []),
        (["redis"], "jobs:*", ["web"]),
        (["volumes"], "", ["web"]),
        (["volumes"], "web", ["web"]),
        (["volumes"], "web/files/a", ["web"]),
    ],
)
def test_who_is_held_for_a_restore(tiers, only, held):
    apps = {"web": WEB, "worker": WORKER, "blog": BLOG}
    assert set(holds.users(catalog_of(apps), tiers, only, wanted(apps))) == set(held)
    assert set(held) <= set(holds.users(catalog_of(apps), tiers, only, {}))


@pytest.mark.parametrize(("access", "held"), [("all", ["web"]), ("write", [])])
def test_a_restore_of_any_bucket_holds_who_may_use_all(access, held):
    apps = using(s3={"access": access})
    assert holds.users(catalog_of(apps), ["minio"], "gold", wanted(apps)) == held


def test_the_end_of_access_to_all_buckets_is_refused():
    wide, narrow = (wanted(using(s3={"access": access})) for access in ("all", "write"))
    ((problem, _host),) = ownership.problems({"a": wide}, narrow, ())
    assert "set uses.s3.access: all" in problem.fix
    assert not list(ownership.problems({"a": narrow}, wide, ()))


def test_a_public_bucket_has_the_maintenance_page_and_its_server_runs_on():
    apps = using(s3={"public_host": "files.example"})
    held = holds.users(catalog := catalog_of(apps), ["minio"], "", wanted(apps))
    closing = holds.closing(catalog, "a", "/srv", held)
    assert held == ["minio", "web"] and "held-minio" in closing and "held/minio" not in closing
    assert "minio" not in holds.stopping(catalog, "a", held)
    assert holds.users(catalog, ["postgresql"], "", wanted(apps)) == ["web"]


def test_the_marks_of_a_hold_are_made_on_an_empty_host(tmp_path, monkeypatch):
    monkeypatch.setattr(holds, "HELD", f"{tmp_path}/held")
    given = (catalog_of({"web": WEB, "worker": WORKER}), "a", f"{tmp_path}/the root", ["web", "worker"])
    subprocess.run(["sh", "-c", holds.closing(*given)], check=True)
    assert sorted(path.name for path in tmp_path.rglob("*") if path.is_file()) == ["held-web", "web", "worker"]


def watched(before, after, new=(), held=(), stranded=(), **options):
    planned = {name: {"new": ["a"], "members": {"a": {}}} for name in new}
    plan = probe_plan(catalog_of(after), {}, {}, planned)
    plan = watched_routes.extended(plan, {"a": wanted(before)}, wanted(after, **options), held, stranded)

    def shown(row):
        former = f"{shown(row['before'])} or " if "before" in row else "leaving " * row.get("leaving", False)
        return f"{former}{row['tier']} {row['host']}{row['path']}"

    assert set(plan["http"]) <= set(plan["rates"])
    return [shown(row) for rows in plan["http"].values() for row in rows], [shown(row) for row in plan["afterwards"]]


def test_the_probe_asks_every_route_that_is_served_before_or_after():
    one, two = {"web": WEB}, {"web": {**WEB, "routes": ["/", "/admin"]}}
    root, admin = "web shop.example/", "web shop.example/admin"
    assert watched(two, two) == ([root, admin], [])
    assert watched(one, two) == ([root], [admin])
    assert watched(one, two, stranded=["web"]) == ([], [root, admin])
    assert watched(one, {"web": {**WEB, "probe": ["/", "/admin"]}}) == ([root, admin], [])
    assert watched(two, one) == ([root, f"leaving {admin}"], [])
    assert watched(one, {"blog": BLOG}) == ([f"leaving {root}"], [])
    assert watched({"blog": BLOG}, one, new=["web"]) == ([], [root])
    assert watched(one, {"shop": WEB}, new=["shop"]) == ([f"{root} or shop shop.example/"], [])
    assert watched(one, one, domain="new.example") == ([f"{root} or web new.example/"], [])
    assert watched(one, one, held=["web"]) == ([], [])


def test_a_move_from_the_edge_to_a_gateway_is_refused_and_its_routes_leave_the_probe():
    plain = {"image": "r/shop:1", "port": 80, "routes": ["/"]}
    before, entry = wanted({"web": {**plain, "hosts": "app"}}), {**plain, "kubernetes": "far"}
    clusters = {"far": target.cluster_of("far", {"gateway": {"name": "public"}}, "platform")}
    catalog, _problems = with_applications(own_sources(), {"web": entry}, APP_ROLE, GROUPS, {}, "", clusters=clusters)
    after = {"web": records.wanted_of(spec.parse("web", entry)[0], catalog, bool, (), "shop.example")}
    for running, codes in ((before, ["KUBERNETES_LEAVES_EDGE"]), ({}, [])):
        check_data(findings := Findings(), after, {"a": {"applications": {"apps": running}}}, [])
        assert findings.codes() == codes
    plan = watched_routes.extended(probe_plan(catalog, {}, {}, {}), {"a": before}, after, ())
    assert [row.get("leaving") for row in plan["http"]["web"]] == [True] and not plan["afterwards"]
