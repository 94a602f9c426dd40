# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `singleton`: what it implies, what contradicts it, and which commands need it."""

import pytest
import yaml
from applications import BASE, DOMAIN, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, sharing, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig

IN_CLUSTER = {"hosts": None, "kubernetes": "prod"}
BEAT = "celery -A shop beat"


@pytest.mark.parametrize(
    ("keys", "refused"),
    [
        ({}, []),
        ({"schedule": "@daily"}, []),
        ({"strategy": "stop_first", "replicas": 1}, []),
        ({**IN_CLUSTER, "port": 80}, []),
        ({"singleton": "one"}, ["singleton"]),
        ({"strategy": "start_first"}, ["strategy"]),
        ({"replicas": 2}, ["replicas"]),
        ({"smoke_test": "check"}, ["smoke_test"]),
        ({"port": 80}, ["singleton"]),
        ({"ports": [5000]}, ["singleton"]),
        ({"stateful": True}, ["singleton"]),
        ({"once": True}, ["singleton"]),
        ({**IN_CLUSTER, "replicas": 3}, ["replicas"]),
        ({"hosts": None, "kubernetes": {"cluster": "prod", "autoscale": {"max": 2}}}, ["kubernetes.autoscale"]),
    ],
    ids=str,
)
def test_what_contradicts_it_is_refused(keys, refused):
    assert [problem.key for problem in spec.parse("a", {**BASE, "singleton": True, **keys})[1]] == refused


@pytest.mark.parametrize(
    ("keys", "is_refused"),
    [
        ({"command": BEAT}, True),
        ({"command": ["sh", "-c", "celery -A shop worker -B"]}, True),
        ({"entrypoint": "supercronic /etc/crontab"}, True),
        ({"command": "php artisan schedule:work", "strategy": "stop_first"}, True),
        ({"command": BEAT, **IN_CLUSTER}, True),
        ({"command": BEAT, "singleton": True}, False),
        ({"command": BEAT, "singleton": False}, False),
        ({"command": BEAT, "stateful": True}, False),
        ({"command": "php artisan schedule:run", "schedule": "* * * * *"}, False),
        ({"command": "celery -A heartbeat worker"}, False),
        # The example's own, of which Redis lets one start each run.
        ({"command": "scheduler"}, False),
    ],
    ids=str,
)
def test_a_known_scheduler_without_it_is_refused(keys, is_refused):
    found = sharing.scheduler_problems({"a": spec.parse("a", {**BASE, **keys})[0]}, {"a": ["a1", "a2"]})
    assert [problem.code for problem in found] == ["APP_SINGLETON"] * is_refused


@pytest.mark.parametrize(
    ("keys", "count"),
    [({}, 1), ({"strategy": "stop_first"}, 0), ({"strategy": "stop_first", "replicas": 2}, 1)],
)
def test_on_one_host_a_scheduler_is_refused_only_if_two_can_run(keys, count):
    app = spec.parse("a", {**BASE, "command": BEAT, **keys})[0]
    assert len(list(sharing.scheduler_problems({"a": app}, {"a": ["a1"]}))) == count


def test_each_host_of_the_group_has_a_member_and_none_has_two_releases():
    job = {"schedule": "@daily"}
    catalog, problems = catalog_with({"beat": {"singleton": True}, "job": {**job, "singleton": True}, "plain": job})
    assert not problems and not spec.parse("beat", {**BASE, "singleton": True})[0]["starts_first"]
    assert [sorted(catalog[name]["hosts"]) for name in ("beat", "job", "plain")] == [["a1", "a2"], ["a1", "a2"], ["a1"]]


def test_only_the_member_and_its_health_check_ask_for_the_role():
    keys = {"singleton": True, "command": BEAT, "health_command": "check", "before_deploy": "migrate"}
    app, image = spec.parse("a", {**BASE, **keys})[0], ImageConfig("r/a:1", [], ["serve"])
    files = compose.files_of(compose.Member(app, image, "a1", "", DOMAIN, {}, {}, ""))
    service, script = yaml.safe_load(files["release/compose.yml"])["services"]["app"], "/.platform/singleton.sh"
    assert service["entrypoint"] == [compose.BUSYBOX, "sh", script, "start", *compose.LAUNCHER]
    assert service["healthcheck"]["test"] == ["CMD", compose.BUSYBOX, "sh", script, "check", *compose.LAUNCHER, "check"]
    assert "singleton" not in files["release/before_deploy.yml"]
