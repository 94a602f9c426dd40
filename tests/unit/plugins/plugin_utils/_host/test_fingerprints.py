# SPDX-License-Identifier: GPL-3.0-or-later
"""What site.yml may skip: a part whose inputs and live state are those of the last run."""

from __future__ import annotations

import pathlib

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import Manifests
from ansible_collections.novacorrente.platform.plugins.module_utils._host import converged
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import MACHINE, SERVICES, SYSTEM
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import IDENTIFIER, load_roles
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sizes import fitted
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import (
    IGNORED,
    UNKNOWN,
    host_inputs,
    inputs,
    shared_values,
    skipped,
    with_sources,
)

GROUPS = {"all": ["a", "b"], "redis": ["a", "b"], "mongodb": ["a"], "app": ["b"]}
APPS = {name: {"hosts": "app", "image": f"{name}:1"} for name in ("shop", "blog")}
PARTS = {SYSTEM, SERVICES, "redis", "mongodb", "shop", "blog"}
DAY = 86400
SAME = {"inputs": "x", "staged": {"state": "current"}}


def catalog(groups):
    return with_applications(own_sources(), APPS, APP_ROLE, groups, {}, "")[0]


CATALOG = catalog(GROUPS)


def fingerprints(groups=GROUPS, pin=str, now=0, **values):
    return inputs(catalog(groups), groups, {"a": {}, "b": {"platform_apps": APPS, **values}}, pin, now)


def differing(one, other):
    return {part for part in PARTS if one.get(part) != other.get(part)}


def shop(**keys):
    return {"platform_apps": {**APPS, "shop": {**APPS["shop"], **keys}}}


@pytest.mark.parametrize(
    ("change", "parts"),
    [
        ({"redis_max_clients": 7}, PARTS),
        ({"rollout_keeper": "b"}, PARTS),
        ({"groups": {**GROUPS, "redis": ["a"]}}, PARTS),
        ({"platform_images": {"redis": "other"}}, PARTS),
        (shop(logins={"ana": "other"}), PARTS),
        (shop(image="shop:2"), {"shop"}),
        (shop(env={"DEBUG": "1"}), {"shop"}),
        ({**shop(image="other"), "platform_images": {"shop": "other"}, "registry_images": ["other"]}, {"shop"}),
        ({"pin": lambda image: image.replace("blog", "moved")}, {"blog"}),
        ({"now": DAY}, {SERVICES}),
        ({"now": DAY - 1, "platform_pki_dir": "/other", "rollout_gate_interval": 7}, set()),
    ],
)
def test_which_parts_a_change_concerns(change, parts):
    assert differing(fingerprints(), fingerprints(**change)) == parts


@pytest.mark.parametrize(
    ("keys", "memory", "parts"),
    [({}, 0, {"shop"}), ({"metrics_port": 9100}, 0, PARTS), ({"memory_mib": 1024}, 8192, PARTS)],
    ids=["its own release", "monitoring asks each container", "a database gets less memory"],
)
def test_replicas_concern_the_hosts_only_if_something_there_follows_them(keys, memory, parts):
    def with_replicas(count):
        values = shop(replicas=count, **keys)
        found = with_applications(own_sources(), values["platform_apps"], APP_ROLE, GROUPS, {}, "")[0]
        found = fitted(found, lambda _host: {"platform_host_memory_mib": memory}, 0)
        return inputs(found, GROUPS, {"a": {}, "b": values}, str, 0)

    assert differing(with_replicas(1), with_replicas(7)) == parts


HOME = {"routes": ["/"]}


@pytest.mark.parametrize(
    ("before", "after", "parts"),
    [
        (HOME, {"routes": ["/", "/new"]}, PARTS - {SYSTEM, SERVICES}),
        (HOME, {"routes": ["/", {"host": "new.example.org", "path": "/"}]}, PARTS),
        ({}, HOME, PARTS),
        ({"routes": ["/one"]}, {"routes": ["/other"]}, PARTS),
        (HOME, {**HOME, "probe": ["/other"]}, PARTS),
    ],
    ids=["a new path", "a new host name", "the first route", "uptime follows the route", "uptime follows the probe"],
)
def test_a_route_concerns_the_hosts_only_if_something_there_follows_it(before, after, parts):
    def with_keys(keys):
        values, groups = shop(port=8000, **keys), {**GROUPS, "edge": ["a"]}
        found, problems = with_applications(own_sources(), values["platform_apps"], APP_ROLE, groups, {}, "")[:2]
        assert not problems
        return inputs(found, groups, {"a": {}, "b": values}, str, 0)

    one, other = with_keys(before), with_keys(after)
    assert differing(one, other) == parts and one["edge"] != other["edge"]


@pytest.mark.parametrize(
    ("keys", "values", "is_same"),
    [
        ({"port": 80, "routes": [{"host": "wiki.example.org"}]}, {}, True),
        ({"schedule": "@daily"}, {}, True),
        ({"uses": ["redis"]}, {}, False),
        ({}, {"docker_log_max_size": "1m"}, False),
    ],
)
def test_a_further_application_leaves_the_machine_alone_unless_it_reaches_a_service(keys, values, is_same):
    def machine(apps, **more):
        groups = {**GROUPS, "edge": ["a"]}
        found = with_applications(own_sources(), apps, APP_ROLE, groups, {}, "")[0]
        return inputs(found, groups, {"a": {}, "b": {"platform_apps": apps, **more}}, str, 0)[MACHINE]

    assert (machine(APPS) == machine({**APPS, "wiki": {**APPS["shop"], **keys}}, **values)) == is_same


@pytest.mark.parametrize(
    ("seen", "machines"),
    [({SYSTEM: "y", MACHINE: "x"}, ["a"]), ({SYSTEM: "y", MACHINE: "y"}, []), ({MACHINE: "x"}, [])],
    ids=["only applications", "another setting", "drift on the host"],
)
def test_which_machines_are_skipped(seen, machines):
    parts = {name: system(inputs=inputs) for name, inputs in seen.items()}
    assert skipped(CATALOG, {"a": {SYSTEM: "x", MACHINE: "x"}}, {"a": parts}, "").machines == machines


def test_a_schedule_concerns_only_its_job():
    def with_keys(**keys):
        values = shop(**keys)
        found = with_applications(own_sources(), values["platform_apps"], APP_ROLE, GROUPS, {}, "")[0]
        return inputs(found, GROUPS, {"a": {}, "b": values}, str, 0)

    daily = with_keys(schedule="@daily")
    assert differing(daily, with_keys(schedule="@hourly", time_zone="America/Sao_Paulo")) == {"shop"}
    assert differing(daily, with_keys()) == PARTS


def test_a_maintenance_page_concerns_only_the_edge():
    def with_page(is_on):
        values, groups = shop(port=8000, **HOME, maintenance=is_on), {**GROUPS, "edge": ["a"]}
        found = with_applications(own_sources(), values["platform_apps"], APP_ROLE, groups, {}, "")[0]
        return inputs(found, groups, {"a": {}, "b": values}, str, 0)

    one, other = with_page(False), with_page(True)
    assert differing(one, other) == {"shop"} and one["edge"] != other["edge"]


def test_source_files_and_certificates_are_inputs(tmp_path):
    seen, file = [], tmp_path / "hosts" / "b" / "shop.pem"
    file.parent.mkdir(parents=True)
    for content in ("one", "other"):
        file.write_text(content)
        seen.append((fingerprints(worker_source_files=[{"src": str(file)}]), host_inputs(fingerprints(), CATALOG, "b", str(tmp_path))))
    assert [differing(*pair) for pair in zip(*seen, strict=True)] == [PARTS, PARTS - {"mongodb"}]


def test_a_file_in_the_home_directory_is_an_input(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    seen = []
    for content in ("one", "other"):
        (tmp_path / "shop.conf").write_text(content)
        seen.append(with_sources({"files": {"/etc/shop.conf": {"src": "~/shop.conf"}}}))
    assert seen[0] != seen[1]


def test_what_is_not_known_has_no_fingerprint():
    assert fingerprints(redis_max_clients=UNKNOWN) == fingerprints(platform_apps=UNKNOWN) == {}
    assert PARTS - set(fingerprints(pin=lambda _image: "")) == {"shop", "blog"}


def test_no_file_on_a_host_is_made_of_an_ignored_option():
    roles = load_roles(ROLES).values()
    ignored = {name for role in roles for name in role.options if IGNORED.fullmatch(name)}
    certificates = {"platform_leaf_certificate", "platform_leaf_key", "platform_ca_certificate", "platform_pki_dir"}
    for role in roles:
        if role.name not in ("awx", "probe", "rollout", "image_scan", "app_kubernetes"):
            variables = "".join(path.read_text() for path in pathlib.Path(role.path).glob("vars/*.yml"))
            added = {"registry_locked"} if role.name in ("backup", "neo4j", "postgresql") else set()
            # A drill asks the hosts for the image that runs.
            added |= {"backup_example_image"} if role.name == "backup" else set()
            assert ignored & {*role.words, *IDENTIFIER.findall(variables)} <= certificates | added, role.name


@pytest.mark.parametrize("counts", [{"added": {"pgaudit": {}}}, {"version": "2026.05.0"}])
def test_of_the_lock_file_only_the_version_and_what_is_added_count(counts):
    entries = ({"tag": "a"}, {"tag": "b"}, {"tag": "a", **counts})
    one, same, other = (shared_values({"registry_locked": {"postgresql": entry}}, ()) for entry in entries)
    assert one == same != other


def system(**fact):
    return {"inputs": "x", "tiers": [], "apps": [], "jobs": [], **fact}


@pytest.mark.parametrize(
    ("on_b", "restart", "systems", "tiers"),
    [
        ({SYSTEM: system(), "redis": SAME}, "", ["a", "b"], ["redis"]),
        ({SYSTEM: system(), "redis": SAME}, "redis", ["a", "b"], []),
        ({SYSTEM: system(inputs="y"), "redis": {"inputs": "y"}}, "", ["a"], []),
        ({}, "", ["a"], []),
        # The others' firewalls still admit it.
        ({SYSTEM: system(tiers=["mongodb"])}, "", [], []),
        ({SYSTEM: system(apps=["gone"])}, "", [], []),
    ],
)
def test_what_is_skipped(on_b, restart, systems, tiers):
    wanted = dict.fromkeys("ab", {SYSTEM: "x", SERVICES: "x", "redis": "x"})
    seen = {"a": {SYSTEM: system(), SERVICES: SAME, "redis": SAME}, "b": {SERVICES: SAME, **on_b}}
    found = skipped(CATALOG, wanted, seen, restart)
    assert (found.systems, found.tiers, found.services) == (systems, tiers, systems == ["a", "b"])
    assert found.staged == (dict.fromkeys("ab", {"redis_release": SAME["staged"]}) if tiers else {})
    assert found.record == ({} if tiers else wanted)


@pytest.mark.parametrize("drift", ["content", "mode", "removed", "unwanted", "holds", "interrupted"])
def test_a_tree_with_drift_is_not_intact(tmp_path, drift):
    manifests, (file, unwanted, flag) = Manifests(str(tmp_path)), (tmp_path / name for name in ("file", "unwanted", "flag"))
    file.write_text("wanted")
    flag.touch()
    manifests.record("tree", "request", [str(file), str(unwanted)], [["test", "-e", str(flag)]])
    assert manifests.intact() == {"tree": "request"}
    changes = {"content": lambda: file.write_text("edited"), "mode": lambda: file.chmod(0o777), "interrupted": lambda: manifests.forget("tree")}
    {**changes, "removed": file.unlink, "unwanted": unwanted.touch, "holds": flag.unlink}[drift]()
    assert manifests.intact() == {"tree": ""}


@pytest.mark.parametrize(("jobs", "is_intact"), [([], True), (["report"], False)])
def test_a_removed_job_does_not_make_the_system_look_changed(tmp_path, monkeypatch, jobs, is_intact):
    timer = tmp_path / "platform-job-report.timer"
    timer.touch()
    Manifests(str(tmp_path)).record("job-report", "request", [str(timer)], [])
    timer.unlink()
    monkeypatch.setattr(converged, "own_fact", lambda: {"services": [], "tiers": [], "apps": {}, "jobs": jobs})
    monkeypatch.setattr(converged.pwd, "getpwall", list)
    assert bool(converged.Converged(None, str(tmp_path), str(tmp_path)).system()) == is_intact


def parts(**values):
    return {"b": host_inputs(fingerprints(**values), CATALOG, "b", "/none")}


def recorded(*missing):
    """What the host reports after a run with APPS. A member that a failed run has staged is missing."""
    found = {part: {**system(), **SAME, "inputs": inputs} for part, inputs in parts()["b"].items()}
    return {"b": {part: each for part, each in found.items() if part not in missing}}


BOTH = {"platform_apps": {name: {**entry, "image": "next:2"} for name, entry in APPS.items()}}
SCALED = {"platform_apps": {**BOTH["platform_apps"], "blog": {**APPS["blog"], "logins": {"ana": "other"}}}}


@pytest.mark.parametrize(
    ("change", "missing", "only", "stays"),
    [
        (BOTH, [], ["blog"], True),
        (BOTH, ["shop"], ["blog"], True),
        (SCALED, ["shop"], ["blog"], True),
        (BOTH, [], ["blog", "shop"], False),
        (BOTH, [], [], False),
        ({**BOTH, "redis_max_clients": 7}, [], ["blog"], False),
        (shop(logins={"ana": "other"}), [], ["blog"], False),
    ],
)
def test_another_application_keeps_its_release_and_stays_due(change, missing, only, stays):
    wanted = parts(**change)
    found = skipped(CATALOG, wanted, recorded(*missing), "", only)
    assert ("shop" in found.tiers, found.record["b"].get("shop") != wanted["b"]["shop"]) == (stays, stays)
    assert found.staged.get("b", {}).get("app_shop_release", {}).get("state") == ("current" if stays else None)


@pytest.mark.parametrize("wanted", [{}, parts(**BOTH)], ids=["without fingerprints", "with"])
def test_a_held_application_is_never_staged(wanted):
    found = skipped(CATALOG, wanted, {host: {} for host in wanted}, "shop", held=["shop"])
    assert found.tiers == ["shop"] and "shop" not in found.record.get("b", {})
