# SPDX-License-Identifier: GPL-3.0-or-later
"""An entry with `extends`, and the keys that mostly come with it, in a project as `init` writes it."""

import json

import pytest
from new_projects import new_project
from owner_system import System
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory

ENV = {name.upper(): f"${{{name}.url}}" for name in ("postgresql", "mongodb", "redis")}
SHOP = {
    "image": f"example.org/shop:1@sha256:{'a' * 64}",
    "hosts": "app",
    "port": 8000,
    "routes": ["/"],
    "command": "serve",
    "before_deploy": "migrate",
    "read_only": False,
    "uses": ["postgresql", "mongodb", "redis", "s3"],
    "env": {**ENV, "LEVEL": "info", "SENDER": "{{ sender }}"},
    "secrets": {"KEY": "{{ vault_key }}", "TOKEN": "t0"},
}
JOB = {"extends": "shop", "schedule": "0 9 * * *", "command": "report"}
CLUSTER = {"platform_kubernetes": {"prod": {"addresses": ["192.0.2.50"]}}}


@pytest.fixture
def project(tmp_path):
    path = new_project(tmp_path, services="postgresql,mongodb,redis,s3")

    def with_entries(variables=None, **entries):
        given = {"sender": "shop@example.org", "vault_key": "k0", "platform_app_secret": "s" * 32, **(variables or {})}
        write_files(path, {"group_vars/all/apps.yml": {"platform_apps": entries}, "group_vars/all/zz.yml": given})
        return System(path)

    return with_entries


def parsed(system, name):
    return spec.parse(name, Inventory(*system.on("node1")).application(name, spec.KEYS))


def said(system):
    return [(each.code, each.variable) for each in system.findings() if each.code.startswith("APP_")]


@pytest.mark.parametrize("separate", [True, False, None])
@pytest.mark.parametrize("more", [{}, {"data_name": "old-name"}, {"uses": {"postgresql": {"database": "books"}}}])
def test_it_has_the_same_data_with_an_account_of_its_own(project, separate, more):
    shop = {**SHOP, **more, "env": {"POSTGRESQL": ENV["POSTGRESQL"]}}
    system = project({} if separate is None else {"redis_separate_databases": separate}, shop=shop, nightly=JOB)
    theirs, own = system.member("shop").uses, system.member("nightly").uses
    assert own.keys() == theirs.keys() and said(system) == []
    for service, fields in own.items():
        data = ("number",) if service == "redis" else ("database", "buckets")
        assert [fields.get(key) for key in data] == [theirs[service].get(key) for key in data]
        assert fields["username"] != theirs[service]["username"]


def test_its_own_variables_win_and_it_takes_no_command_or_route(project):
    job = {**JOB, "env": {"TOKEN": "none"}, "secrets": {"LEVEL": "quiet"}}
    system = project(shop=SHOP, nightly=job, weekly={"extends": "nightly", "schedule": "@weekly"})
    for name in ("nightly", "weekly"):
        expected = {"TOKEN": "none", "LEVEL": "quiet", "KEY": "k0", "SENDER": "shop@example.org"}
        assert system.environment(name).items() >= expected.items()
        assert system.environment(name)["POSTGRESQL"].endswith("/shop")
    app = system.member("weekly").app
    assert (app["command"], app["before_deploy"], app["routes"], app["read_only"]) == (None, None, [], False)
    assert "k0" not in system.files("nightly")["release/compose.yml"]


def test_it_takes_the_build_unless_it_has_an_image(project):
    shop = {"build": {"context": "backend", "secrets": {"npm": "n0"}}, "hosts": "app"}
    images = {"platform_images": {"app-shop": "example.org/a:1", "app-nightly": "example.org/b:1"}}
    system = project(images, shop=shop, nightly=JOB, pinned={**JOB, "image": "example.org/c:1"})
    (built, wrong), (pinned, also_wrong) = parsed(system, "nightly"), parsed(system, "pinned")
    assert (built["build"]["context"], built["image"], wrong) == ("backend", "example.org/b:1", [])
    assert (pinned["build"], pinned["image"], also_wrong) == (None, "example.org/c:1", [])


def test_a_managed_service_is_taken_and_can_replace_one_of_the_platform(project):
    managed = {"postgresql": {"url": "postgresql://u:p4ss@db.example.org/books?sslmode=verify-full"}}
    entries = {"shop": SHOP, "nightly": {**JOB, "uses": managed}, "weekly": {**JOB, "extends": "nightly"}}
    system = project(**entries)
    for name in ("nightly", "weekly"):
        assert "db.example.org" in system.environment(name)["POSTGRESQL"]
        assert "postgresql" not in system.catalog()[name]["uses"] and "p4ss" not in json.dumps(system.catalog())


def test_an_application_that_the_other_calls_can_extend_it(project):
    shop = {**SHOP, "uses": ["pdf"], "env": {"PDF": "${pdf.url}"}}
    system = project(shop=shop, pdf={"extends": "shop", "port": 9000}, nightly=JOB)
    assert said(system) == [] and "pdf" in system.catalog()["nightly"]["uses"]
    assert system.environment("pdf")["PDF"] == system.environment("shop")["PDF"]


def test_a_change_of_the_other_entry_is_not_skipped(project):
    entries = {"shop": SHOP, "nightly": JOB, "other": {"image": SHOP["image"], "hosts": "app"}}
    before = project(**entries).fingerprints()
    after = project({"vault_key": "k1"}, **entries).fingerprints()
    assert {part for part in before if before[part] != after[part]} == {"shop", "nightly"}


@pytest.mark.parametrize(
    ("extends", "text"),
    [
        ({"a": "shp"}, "names no entry of platform_apps (did you mean shop?)"),
        ({"a": ["shop"]}, "names no entry"),
        ({"a": "a"}, "leads in a circle (a -> a)"),
        ({"a": "b", "b": "a"}, "leads in a circle (a -> b -> a)"),
        ({"a": "b", "b": "gone"}, "whose own `extends` is wrong"),
    ],
)
def test_a_wrong_name_is_the_only_finding(project, extends, text):
    system = project(shop=SHOP, **{name: {**JOB, "extends": base} for name, base in extends.items()})
    assert said(system) == [("APP_VALUE", f"platform_apps.{name}.extends") for name in extends]
    assert text in str(parsed(system, "a")[1][0])


def test_variables_that_cannot_be_resolved_are_not_left_out(project):
    system = project(shop={**SHOP, "env": {"A": "{{ unknown }}"}}, nightly={**JOB, "env": {"B": "b"}})
    assert [(each.code, each.key) for each in parsed(system, "nightly")[1]] == [("VARIABLE_TEMPLATE", "env")]


@pytest.mark.parametrize(("keys", "zone"), [({}, "Etc/UTC"), ({"time_zone": "America/Sao_Paulo"}, "America/Sao_Paulo")])
def test_a_job_follows_its_time_zone(project, keys, zone):
    remote = {"image": SHOP["image"], "kubernetes": {"cluster": "prod", "autoscale": {"max": 3, "cpu_percent": 50}}}
    system = project(CLUSTER, shop=SHOP, nightly={**JOB, **keys}, pods=remote, cron={**JOB, **keys, "extends": "pods"})
    assert system.evaluate("app", "{{ __app_settings.on_calendar }}", "nightly") == [f"*-*-* 09:00:00 {zone}"]
    assert system.evaluate("app", "{{ __app_settings.time_zone }}", "nightly") == zone
    assert f'"timeZone": "{zone}"' in json.dumps(system.in_cluster("cron"))


@pytest.mark.parametrize(("seconds", "on_hosts", "in_cluster"), [(None, "5s", 10), (45, "45s", 45)])
def test_a_health_command_has_its_timeout(project, seconds, on_hosts, in_cluster):
    worker = {"image": SHOP["image"], "health_command": "ping", "health_command_seconds": seconds}
    system = project(CLUSTER, tasks={**worker, "hosts": "app"}, pods={**worker, "kubernetes": "prod"})
    assert system.container("tasks")["healthcheck"]["timeout"] == on_hosts
    assert json.dumps(system.in_cluster("pods")).count(f'"timeoutSeconds": {in_cluster},') == 2


@pytest.mark.parametrize(
    ("keys", "key"),
    [
        ({"schedule": "@daily", "time_zone": "Mars/Olympus"}, "time_zone"),
        ({"schedule": "@daily", "time_zone": "UTC\nOnCalendar=minutely"}, "time_zone"),
        ({"time_zone": "Etc/UTC"}, "time_zone"),
        ({"health_command_seconds": 20}, "health_command_seconds"),
        ({"health_command": "ping", "health_command_seconds": "20s"}, "health_command_seconds"),
    ],
)
def test_wrong_values_are_refused(keys, key):
    assert [each.key for each in spec.parse("a", {"image": "a:1", "hosts": "app", **keys})[1]] == [key]
