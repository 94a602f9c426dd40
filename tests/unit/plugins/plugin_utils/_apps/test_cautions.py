# SPDX-License-Identifier: GPL-3.0-or-later
"""What is well formed in an application, and would still give a wrong result."""

from __future__ import annotations

import datetime

import pytest
from applications import BASE, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services, sharing, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.cautions import cautions

PROVIDERS = services.providers_of(catalog_with({})[0])
OTHER = {"image": "example.org/other:1"}
OUTSIDE = {"redis": {"url": "redis://cache.example.org"}}
WORKER = {"command": "work"}


def read(entries):
    return {name: spec.parse(name, {**BASE, **keys})[0] for name, keys in entries.items()}


def said(problems):
    return [f"{problem.code} {problem.app}" for problem in problems]


@pytest.mark.parametrize(
    ("keys", "zone", "codes"),
    [
        ({"command": ["serve", "--port", "$PORT"]}, "Etc/UTC", ["APP_COMMAND"]),
        ({"command": 'serve --port "$PORT"'}, "Etc/UTC", ["APP_COMMAND"]),
        ({"before_deploy": "migrate\ncollectstatic\n"}, "Etc/UTC", ["APP_COMMAND"]),
        ({"before_deploy": "migrate; seed"}, "Etc/UTC", ["APP_COMMAND"]),
        ({"command": "rm /tmp/*"}, "Etc/UTC", ["APP_COMMAND"]),
        ({"command": 'sh -c "serve $PORT; rm /tmp/*"'}, "Etc/UTC", []),
        ({"command": "serve '$PORT' --origins * \n  --log 'a;'\n"}, "Etc/UTC", []),
        ({"command": "serve '--port=$PORT'"}, "Etc/UTC", []),
        ({"command": "serve \"it's $PORT's\""}, "Etc/UTC", ["APP_COMMAND"]),
        ({"entrypoint": ["sh", "-c"], "command": ["serve $PORT"]}, "Etc/UTC", []),
        ({"uses": OUTSIDE}, "Etc/UTC", ["APP_EXTERNAL_TLS"]),
        ({"uses": OUTSIDE, "accept_unsafe": ["redis"]}, "Etc/UTC", []),
        ({"schedule": "30 2 * * *"}, "Europe/Berlin", ["APP_SCHEDULE"]),
        ({"schedule": "30 2 * * *"}, "America/Sao_Paulo", []),
        ({"schedule": "30 2 * * mon"}, "Europe/Berlin", []),
        ({"schedule": "30 * * * *"}, "Europe/Berlin", []),
        ({"schedule": "30 2 * * *", "time_zone": "Europe/Berlin"}, "Etc/UTC", ["APP_SCHEDULE"]),
        ({"schedule": "30 2 * * *", "time_zone": "Etc/UTC"}, "Europe/Berlin", []),
        ({"schedule": "0 9 * * *", "env": {"TZ": "America/Sao_Paulo"}}, "Etc/UTC", ["APP_TIME_ZONE"]),
        ({"schedule": "0 9 * * *", "env": {"TZ": ":Europe/London"}}, "Etc/UTC", ["APP_TIME_ZONE"]),
        ({"schedule": "0 9 * * *", "env": {"TZ": "America/Sao_Paulo"}, "time_zone": "Etc/UTC"}, "Etc/UTC", []),
        ({"schedule": "0 9 * * *", "env": {"TZ": "UTC"}}, "Etc/UTC", []),
        ({"schedule": "0 * * * *", "env": {"TZ": "America/Sao_Paulo"}}, "Etc/UTC", []),
        ({"schedule": "0 * * * *", "env": {"TZ": "Asia/Kolkata"}}, "Etc/UTC", ["APP_TIME_ZONE"]),
    ],
)
def test_commands_and_schedules(keys, zone, codes):
    given = {**BASE, "env": {"PORT": "80"}, **keys}
    app, problems = spec.parse("a", given)
    assert [each.code for each in [*problems, *cautions(app, given, zone, datetime.date(2026, 1, 1))]] == codes


@pytest.mark.parametrize(
    ("first", "second", "separate", "expected"),
    [
        ({"key_prefix": "alpha:"}, {}, False, ["APP_KEYS_SHARED alpha", "APP_KEYS_SHARED beta"]),
        ({"key_prefix": "alpha:"}, {"key_prefix": "beta:"}, False, []),
        ({}, {"database": "shared"}, False, ["APP_KEYS_SHARED alpha"]),
        ({"database": "shared"}, {}, False, ["APP_KEYS_SHARED beta"]),
        ({"database": "shared"}, {"database": 0}, False, []),
        ({"instance": "cache"}, {}, False, []),
        ({"database": "alpha"}, {}, False, []),
        ({}, {}, True, []),
        ({}, {"database": "alpha"}, True, []),
        ({}, {"database": services.numbered.number_of("alpha")}, True, ["APP_USES beta"]),
    ],
)
def test_applications_share_keys_only_if_they_say_so(first, second, separate, expected):
    apps = read({"alpha": {"uses": {"redis": first}}, "beta": {**OTHER, "uses": {"redis": second}}})
    assert said(sharing.database_problems(apps, PROVIDERS, lambda _service: separate)) == expected


@pytest.mark.parametrize(
    ("first", "second", "is_refused"),
    [
        ({}, WORKER, True),
        ({"port": 80}, {}, True),
        ({}, {**WORKER, **OTHER}, False),
        # Two sites of one image, and two database servers.
        ({"port": 80}, {"port": 80}, False),
        ({"stateful": True}, {"stateful": True, **WORKER}, False),
        ({"image": None, "build": "."}, {"image": None, "build": "tools", **WORKER}, False),
        ({"image": None, "build": "."}, {"image": None, "build": "./", **WORKER}, True),
    ],
)
def test_only_two_programs_of_the_same_code_must_say_that_their_data_are_apart(first, second, is_refused):
    data = {"uses": ["redis"], "volumes": {"data": "/data"}}
    apps = read({"web": {**data, **first}, "tasks": {**data, **second}})
    found = [*sharing.database_problems(apps, PROVIDERS, lambda _service: True)]
    found += sharing.volume_problems(apps, dict.fromkeys([*apps, "volume_backup"], ["a1"]))
    assert said(found) == ["APP_KEYS_APART tasks", "APP_VOLUME_APART tasks"] * is_refused


def redis(**options):
    return {"uses": {"redis": options}}


def neo4j(**options):
    return {"uses": {"neo4j": options}}


TRACKER = {"uses": {"neo4j": {}, "mongodb": {"database": "tracker"}}}


@pytest.mark.parametrize(
    ("entries", "refused"),
    [
        ([redis()], ""),
        ([redis(), redis()], "ab"),
        ([redis(), redis(database="a")], ""),
        ([redis(), redis(database="a"), redis()], "ac"),
        ([redis(), redis(channels="shared")], "a"),
        ([redis(), redis(database="a", channels="shared"), redis(channels="shared")], ""),
        ([redis(), redis(channels="none")], ""),
        ([redis(), redis(instance="cache")], ""),
        ([redis(instance="both"), redis(instance="cache")], "ab"),
        ([redis(key_prefix="a:"), redis(key_prefix="b:")], ""),
        ([redis(key_prefix="a"), redis(key_prefix="ab")], "ab"),
        ([neo4j()], ""),
        ([neo4j(), neo4j()], "ab"),
        ([neo4j(graph="shared"), neo4j()], "b"),
        ([neo4j(graph="shared"), neo4j(graph="shared")], ""),
        ([neo4j(), {**neo4j(), "extends": "a"}, {**neo4j(), "extends": "b"}], ""),
        ([neo4j(), {**neo4j(), "extends": "a"}, neo4j()], "ac"),
        ([TRACKER, TRACKER], ""),
        ([TRACKER, {"uses": ["neo4j", "mongodb"]}], "ab"),
    ],
)
def test_applications_share_channels_or_a_graph_only_if_they_say_so(entries, refused):
    found = sharing.common_problems(read(dict(zip("abc", entries, strict=False))), PROVIDERS, lambda _service: True)
    assert "".join(problem.app for problem in found) == refused


@pytest.mark.parametrize(
    ("volume", "hosts", "expected"),
    [
        ("/up", ["a1"], ["APP_VOLUME_APART tasks"]),
        ({"path": "/up", "from": "tasks"}, ["a1"], []),
        ({"path": "/up", "from": "tasks"}, ["a1", "a2"], ["APP_VOLUME_APART tasks"]),
        ({"path": "/up", "from": "tasks", "per_host": True}, ["a1", "a2"], []),
        ({"path": "/up", "from": "shop"}, ["a1"], []),
        ({"path": "/up", "from": "shop"}, ["a2"], ["APP_VOLUME tasks"]),
        ({"path": "/up", "from": "shp"}, ["a1"], ["APP_VOLUME tasks"]),
    ],
)
def test_volumes(volume, hosts, expected):
    apps = read({"shop": {"volumes": {"uploads": "/up"}}, "tasks": {**WORKER, "volumes": {"uploads": volume}}})
    assert said(sharing.volume_problems(apps, {"shop": ["a1"], "tasks": hosts, "volume_backup": hosts})) == expected


@pytest.mark.parametrize(
    ("keys", "hosts", "count"),
    [({}, ["a1"], 0), ({}, ["a1", "a2"], 1), ({"writable": "/data"}, ["a1", "a2"], 0), ({"hosts": None, "kubernetes": "prod"}, ["a1"], 1)],
)
def test_the_volume_of_an_image_is_named_if_it_is_not_one_directory(keys, hosts, count):
    assert said(sharing.image_volume_problems(read({"a": keys})["a"], ["/data/", "/tmp"], hosts)) == ["APP_IMAGE_VOLUME a"] * count


@pytest.mark.parametrize(("keys", "count"), [({}, 1), ({"volumes": {"data": {"path": "/data", "backup": False}}}, 0)])
def test_the_volume_of_an_image_needs_a_backup_too(keys, count):
    found = sharing.image_volume_problems(read({"a": keys})["a"], ["/data/"], ["one"], backed_up=False)
    assert said(found) == ["APP_IMAGE_VOLUME a"] * count
