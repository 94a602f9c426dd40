# SPDX-License-Identifier: GPL-3.0-or-later
"""An application gets an account and a listener for each instance of Redis that it uses."""

import re

import pytest
from owner_system import prod, reference

ENVIRONMENT = {name.upper(): f"${{redis.{name}}}" for name in ("username", "port", "cache_port", "url", "cache_url")}
# By instance: the listeners of the proxy with the members' port behind each, and the value of ${redis.cache_port}.
EXPECTED = {
    "queue": ({"redis": ("6379", "6380")}, "6379"),
    "cache": ({"redis": ("6379", "6379")}, "6379"),
    "both": ({"redis": ("6379", "6380"), "redis-cache": ("6378", "6379")}, "6378"),
}


@pytest.fixture(scope="module")
def system(tmp_path_factory):
    entry = {"image": reference("own"), "hosts": "api", "env": ENVIRONMENT}
    apps = {name: {**entry, "uses": {"redis": {"instance": name}}} for name in EXPECTED}
    return prod(tmp_path_factory.mktemp("redis"), platform_apps={**apps, "plain": {**entry, "uses": ["redis"]}})


@pytest.mark.parametrize("instance", ["queue", "cache"])
def test_each_instance_has_the_accounts_of_those_that_use_it(system, instance):
    users = re.findall(r"(?m)^user (\S+) on", system.render("redis", f"secrets/{instance}.acl"))
    assert {name for name in EXPECTED if system.environment(name)["USERNAME"] in users} == {instance, "both"}


def listeners(system, name):
    sections = system.render("app", "config/proxy/proxy.cfg", name).split("\nlisten ")[1:]
    return {each.split()[0]: re.search(r"(?s)bind :(\d+).*server node1 \S+:(\d+)", each).groups() for each in sections}


@pytest.mark.parametrize("name", EXPECTED)
def test_the_references_lead_to_the_listeners(system, name):
    found = system.environment(name)
    assert (listeners(system, name), found["CACHE_PORT"]) == EXPECTED[name]
    assert (found["PORT"], found["CACHE_URL"]) == ("6379", found["URL"].replace(":6379/", f":{found['CACHE_PORT']}/"))


def test_the_default_is_the_queue_alone(system):
    assert listeners(system, "plain") == EXPECTED["queue"][0]
