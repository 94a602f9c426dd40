# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated files of an application's release."""

from __future__ import annotations

import urllib.parse

import pytest
import yaml
from applications import BASE, DOMAIN, catalog_with
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe, volumes_left
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, image, services, spec

PROVIDERS = services.providers_of(catalog_with({})[0])
SETTINGS = {"addresses": {"d1": "192.0.2.1", "d2": "192.0.2.2"}, "set_name": "rs", "region": "r", "edition": "community"}
IMAGE = image.ImageConfig(f"example.org/backend:1.0@sha256:{'a' * 64}", ["/entry"], ["serve"])


def fields(service, given=None, name="my-app", seed="seed", login=""):
    return services.fields_of(name, given or {}, PROVIDERS[service]["offers"], SETTINGS, seed, login)


def files(keys, config=IMAGE):
    app, problems = spec.parse("my-app", {**BASE, **keys})
    assert problems == []
    uses = {service: fields(service, options) for service, options in app["uses"].items()}
    proxy = "haproxy" if app["port"] or services.proxied(app, PROVIDERS) else ""
    return compose.files_of(compose.Member(app, config, "a1", "192.0.2.9", DOMAIN, PROVIDERS, uses, proxy))


def containers(keys, config=IMAGE, file="compose.yml"):
    return yaml.safe_load(files(keys, config)[f"release/{file}"])["services"]


@pytest.mark.parametrize(
    ("keys", "of_image", "user", "capable"),
    [({}, "", "10100:10100", False), ({}, "root:root", "10100:10100", False), ({}, "node", "node", False), ({"user": "root"}, "node", "root", True)],
)
def test_only_the_key_user_gives_root(keys, of_image, user, capable):
    app = containers(keys, image.ImageConfig(IMAGE.reference, [], ["serve"], of_image))["app"]
    assert (app["user"], bool(app["cap_add"]), app["cap_drop"], app["read_only"]) == (user, capable, ["ALL"], True)


@pytest.mark.parametrize(
    ("keys", "words"),
    [({}, ["/entry", "serve"]), ({"command": "work 1"}, ["/entry", "work", "1"]), ({"entrypoint": "sh"}, ["sh"]), ({"entrypoint": [], "command": "x"}, ["x"])],
)
def test_the_command_is_put_together_as_docker_does_it(keys, words):
    assert containers(keys)["app"]["command"] == words


@given(st.text(st.characters(exclude_characters="\0", exclude_categories=["Cs"])).filter(lambda text: "${" not in text))
def test_text_stays_text(text):
    found = files({"env": {"A": text}, "command": [text], "secrets": {"B": text}})
    app = yaml.safe_load(found["release/compose.yml"])["services"]["app"]
    assert [app["environment"]["A"], app["command"][1]] == [text.replace("$", "$$")] * 2
    assert found["release/secrets/shared/env/B"] == text


def test_values_with_a_password_are_secret_files():
    env = {"MONGO": "${mongodb.url}", "REDIS": "${redis.url}", "GRAPH": "${neo4j.url}", "S3": "${s3.endpoint}", "KEY": "${s3.secret_key}", "OWN": "$${x}"}
    found = files({"uses": {"mongodb": {"database": "notes"}, "redis": {}, "neo4j": {}, "s3": {}}, "env": env, "before_deploy": "migrate"})
    plain = yaml.safe_load(found["release/compose.yml"])["services"]["app"]["environment"]
    assert plain == {"HOME": "/tmp", "GRAPH": "bolt://neo4j:7687", "S3": "s3:9000", "OWN": "$${x}"}
    url = urllib.parse.urlsplit(found["release/secrets/shared/env/MONGO"])
    assert (url.netloc, url.path) == (f"app_my_app:{fields('mongodb')['password']}@192.0.2.1:27017,192.0.2.2:27017", "/notes")
    public = "".join(content for path, content in found.items() if "/secrets/" not in path)
    assert [service for service in PROVIDERS if fields(service)["password"] in public] == []


def test_each_account_has_a_password_of_its_own():
    others = [fields("s3"), fields("mongodb", name="other"), fields("mongodb", seed="other"), fields("mongodb", login="_b")]
    assert len({each["password"] for each in [fields("mongodb"), *others]}) == 5
    assert (fields("mongodb", login="_b")["username"], fields("redis", login="_b")["username"]) == ("app_my_app_b", "app_my_app")


def test_an_account_of_s3_has_its_buckets_only():
    account = services.account_of(PROVIDERS["s3"]["offers"], fields("s3", {"buckets": ["one", "two"]}))
    allowed = [resource for each in account["policy"]["statements"] if each["Effect"] == "Allow" for resource in each["Resource"]]
    assert [resource.removeprefix("arn:aws:s3:::") for resource in allowed] == ["one", "two", "one/*", "two/*"]
    assert services.account_of(PROVIDERS["s3"]["offers"], fields("s3"))["buckets"] == ["my-app"]


@pytest.mark.parametrize(("access", "writes"), [(None, True), ("write", True), ("read", False)])
def test_an_account_of_s3_may_be_for_reading(access: str | None, writes: bool) -> None:
    account = services.account_of(PROVIDERS["s3"]["offers"], fields("s3", {"access": access}))
    actions = account["policy"]["statements"][1]["Action"]
    assert [f"s3:{verb}Object" in actions for verb in ("Get", "Put", "Delete")] == [True, writes, writes]


def test_a_health_command_gets_the_secrets_and_checks_only_the_member() -> None:
    keys = {"health_command": ["sh", "-c", "ping $URL"], "before_deploy": "migrate"}
    assert containers(keys)["app"]["healthcheck"]["test"] == ["CMD", *compose.LAUNCHER, "sh", "-c", "ping $$URL"]
    assert containers(keys, file="before_deploy.yml")["app"]["healthcheck"]["test"][-1] == "true"


def test_the_proxy_follows_the_chosen_instance_and_has_no_password_in_its_file():
    way = services.way_through(PROVIDERS["redis"]["offers"], fields("redis", {"instance": "cache"}))
    assert way["servers"] == {"d1": "192.0.2.1:6379", "d2": "192.0.2.2:6379"}
    assert "AUTH app_my_app ${REDIS_PASSWORD}" in "".join(way["check"])


@pytest.mark.parametrize(
    ("keys", "names", "ports"),
    [
        ({"uses": ["mongodb"]}, ["app"], None),
        ({"uses": ["redis"], "replicas": 2}, ["app", "app2", "proxy"], None),
        ({"port": 80}, ["app", "proxy"], ["192.0.2.9:${SLOT_PORT}:8443"]),
        ({"port": 80, "strategy": "stop_first", "host_port": 9000}, ["app", "proxy"], ["192.0.2.9:9000:8443"]),
        ({"uses": ["redis"], "schedule": "@daily"}, ["app"], None),
    ],
)
def test_a_member_has_a_proxy_where_it_needs_one(keys, names, ports):
    found = containers(keys)
    assert (list(found), found.get("proxy", {}).get("ports"), "ports" in found["app"]) == (names, ports, False)


def test_the_proxy_gets_the_processor_before_its_application():
    found, engine_default = containers({"uses": ["redis"]}), 1024
    assert found["proxy"]["cpu_shares"] > found["app"].get("cpu_shares", engine_default)


def test_a_command_that_runs_once_is_no_part_of_the_member():
    found = containers({"port": 80, "uses": ["redis"], "before_deploy": "migrate"}, file="before_deploy.yml")
    assert (list(found), found["app"]["command"]) == (["app", "proxy"], ["/entry", "migrate"])
    assert [key for service in found.values() for key in ("labels", "ports", "restart") if key in service] == []


def test_a_plan_names_the_old_and_the_new_tag():
    old, new = (
        files({}, config)["release/compose.yml"].encode()
        for config in (IMAGE, image.ImageConfig(f"example.org/backend:1.1@sha256:{'b' * 64}", ["/entry"], ["serve"]))
    )
    assert list(map(str, describe("compose.yml", old, new))) == [f"image app 1.0 ({'a' * 12}) -> 1.1 ({'b' * 12})"]


def test_volumes_of_the_image_and_of_other_applications_are_mounted():
    config = image.ImageConfig(IMAGE.reference, [], ["serve"], volumes=["/var/lib/shop", "/var/lib-shop", "/tmp", "/cache", "/own"])
    keys = {"writable": ["/cache"], "volumes": {"own": "/own", "up": {"path": "/up", "from": "shop", "read_only": True}}}
    mounts = [mount for mount in containers(keys, config)["app"]["volumes"] if "data/" in str(mount)]
    assert mounts[1:] == ["../../data/image.var-lib-shop:/var/lib/shop", "../../data/own:/own", "../../../shop/data/up:/up:ro"]
    assert mounts[0].startswith("../../data/image.var-lib-shop--")


def test_a_plan_names_the_volumes_that_a_release_loses():
    old = {"volumes": {"a": "/a", "b": "/b", "c": {"path": "/c", "from": "shop"}}}
    before, after = ([TreeFile("compose.yml", files(keys)["release/compose.yml"].encode())] for keys in (old, {"volumes": {"a": "/moved"}}))
    assert [reason.full.split()[3] for reason in volumes_left(before, after)] == ["data/b,", "shop/data/c,"]


def test_secrets_and_files_get_known_values_only():
    text = "${redis.host} $${redis.host} ${HOME} ${a.b} $${x}"
    found = files({"uses": ["redis"], "secrets": {"A": text}, "secret_files": {"b": text}, "files": {"/etc/c": text}})
    filled = [content for path, content in found.items() if path.startswith(("release/secrets/shared/", "release/secrets/mounted/"))]
    assert filled == ["redis ${redis.host} ${HOME} ${a.b} $${x}"] * 3


@pytest.mark.parametrize(("options", "separate", "number"), [({}, False, 0), ({}, True, 72), ({"database": "shared"}, True, 0), ({"database": 3}, False, 3)])
def test_an_account_of_redis_selects_its_database_only(options, separate, number):
    """Another number for a name would hide the keys that are stored."""
    offer = PROVIDERS["redis"]["offers"]
    found = services.fields_of("my-app", options, offer, {**SETTINGS, "separate": separate}, "seed", "")
    assert services.fill(offer["values"]["url"], found).endswith(f"/{number}")
    assert f"-select +select|{number}" in services.account_of(offer, found)["rules"]
    assert services.way_through(offer, found)["greeting"][1:] == [f"SELECT {number}"] * bool(number)


@pytest.mark.parametrize("light", [False, True])
def test_the_healer_asks_a_workers_proxy_where_the_engine_checks_it_rarely(light):
    app = spec.parse("my-app", {**BASE, "uses": ["redis"]})[0]
    uses = {"redis": fields("redis", app["uses"]["redis"])}
    member = compose.Member(app, IMAGE, "a1", "192.0.2.9", DOMAIN, PROVIDERS, uses, "haproxy", light_idle=light)
    proxy = yaml.safe_load(compose.files_of(member)["release/compose.yml"])["services"]["proxy"]
    found = proxy["healthcheck"]["interval"], proxy["labels"].get("novacorrente.inner-check")
    assert found == (("240s", "http://container:8405/live") if light else ("30s", None))
