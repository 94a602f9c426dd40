# SPDX-License-Identifier: GPL-3.0-or-later
"""An application keeps its rights in the data that it leaves, until its old release has stopped."""

import json

import pytest
from templates import evaluate, inventory, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications

TIERS = ("all", "edge", "redis", "postgresql", "mongodb", "minio")
OLD = {"postgresql": {"database": "old"}, "mongodb": {"database": "old"}, "redis": {"database": "7"}}
OLD["s3"] = {"buckets": ["old", "kept"]}
NEW = {"postgresql": {"database": "new"}, "mongodb": {"database": "new"}, "redis": {"database": "8"}}
NEW["s3"] = {"buckets": ["kept"], "access": "read"}
SIGNS = {"postgresql": '"old"', "mongodb": '"db": "old"', "redis": "+select|7", "s3": ":::old/*"}


def variables(uses, running=None, former=None, **more):
    groups, hostvars = inventory()
    groups = {**{name: groups[name] for name in TIERS if name in groups}, "postgresql": groups["redis"]}
    facts = {"ansible_local": {"platform": {"apps": {"web": running} if running else {}, "former": former or {}}}}
    own = {"ansible_facts": facts}
    hostvars = {host: {**values, **own} for host, values in hostvars.items()}
    apps = {"web": {"image": "images.example.org/shop:1", "hosts": "edge", "uses": uses}}
    given = {"groups": groups, "hostvars": hostvars, "platform_apps": apps}
    return {**given, **own, "platform_ca_passphrase": "of-the-ca", **more}


@pytest.fixture
def record(monkeypatch):
    def of(uses):
        monkeypatch.setattr(Applications, "image_of", lambda *_: ImageConfig("shop:1", ["serve"]))
        return evaluate("redis", "{{ lookup('novacorrente.platform._app', 'web', part='record') }}", **variables(uses))

    return of


def account(service, *given, **more):
    asked = f"{{{{ query('novacorrente.platform.app_accounts', '{service}') }}}}"
    (found,) = evaluate("redis", asked, **variables(*given, **more))
    return found


@pytest.mark.parametrize("service", SIGNS)
def test_the_rights_last_as_long_as_the_old_release_or_the_data(record, service):
    plain, old = account(service, NEW), record(OLD)
    assert SIGNS[service] not in json.dumps(plain)
    assert account(service, NEW, record(NEW)) == plain
    wider = account(service, NEW, old)
    assert SIGNS[service] in json.dumps(wider)
    assert account(service, NEW, old, __platform_releases_ended=True) == plain
    former = {"web": {"data": old["data"], "accounts": {}}}
    assert account(service, NEW, record(NEW), former) == wider
    assert account(service, NEW, record(NEW), former, forget_data="web") == plain


def test_redis_needs_no_restart_when_an_application_with_such_rights_is_removed(record):
    old, new = record(OLD), record(NEW)
    before = account("redis", NEW, new, {"web": {"data": old["data"], "accounts": {}}})
    former = {"web": {"data": old["data"] + new["data"], "accounts": new["accounts"]}}
    for running in (new, None):
        assert account("redis", NEW, running, former, platform_apps={}) == before


def test_a_bucket_that_stays_gets_only_its_new_rights(record):
    statements = account("s3", NEW, record(OLD))["policy"]["statements"]
    allowed = [each for each in statements if each["Effect"] == "Allow"]
    assert [each["Resource"] for each in allowed if "s3:PutObject" in each["Action"]] == [["arn:aws:s3:::old/*"]]


@pytest.mark.parametrize(("old", "new"), [("queue", "cache"), ("cache", "queue"), ("cache", "cache")])
def test_redis_keeps_the_account_at_the_instance_of_the_old_release(record, old, new):
    running = record({"redis": {"instance": old, "database": "7"}})
    given = variables({"redis": {"instance": new, "database": "8"}}, running)
    for instance in (old, new):
        lines = render("redis", f"secrets/{instance}.acl", **given).splitlines()
        (line,) = [line for line in lines if "app_web" in line]
        assert {"+select|7", "+select|8"} <= set(line.split())


@pytest.mark.parametrize("instance", ["queue", "cache"])
@pytest.mark.parametrize(("module", "last"), [("/lib/redisearch.so", "-flushdb"), ("/research/rejson.so", "+flushdb")])
def test_no_application_can_drop_the_search_indexes_by_flushdb(instance, module, last):
    given = variables({"redis": {"instance": instance, "database": "8"}}, redis_modules=[module])
    (line,) = [line for line in render("redis", f"secrets/{instance}.acl", **given).splitlines() if "app_web" in line]
    assert line.split()[-1] == last
