# SPDX-License-Identifier: GPL-3.0-or-later
"""How the keys of an application are read, and what is refused."""

from __future__ import annotations

import datetime
import re

import pytest
from applications import BASE, catalog_with
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references, services, spec


def problems(keys):
    app, found = spec.parse("backend", {**BASE, **keys})
    providers = services.providers_of(catalog_with({}, without=["neo4j"])[0])
    return [*found, *services.problems(app, providers), *references.problems(app, providers)]


@pytest.mark.parametrize(
    ("keys", "read"),
    [
        ({}, {"kind": "worker", "starts_first": True, "slots": {"a": 0, "b": 0}, "stop_seconds": 300, "migrates": False}),
        ({"port": "8000", "host_port": 9000}, {"kind": "web", "port": 8000, "slots": {"a": 9000, "b": 9001}, "requests": []}),
        # Other default ports would restart every application.
        ({"port": 80}, {"slots": {"a": 22402, "b": 22403}}),
        ({"schedule": "@daily"}, {"kind": "job", "starts_first": False, "timeout_seconds": 21600}),
        ({"command": "sh -c 'a && b'"}, {"command": ["sh", "-c", "a && b"]}),
        ({"command": ["sleep", 5], "read_only": "no"}, {"command": ["sleep", "5"], "read_only": False}),
        ({"env": {"A": True, "b.c": 1.5}, "writable": "/run/"}, {"env": {"A": "true", "b.c": "1.5"}, "writable": ["/run"]}),
        (
            {"command": "a \\\n  '$B' \"|\" $1", "timeout_seconds": "1:30", "memory_mib": "0512"},
            {"command": ["a", "$B", "|", "$1"], "timeout_seconds": 90, "memory_mib": 512},
        ),
        ({"env": {"A": None, "B": datetime.date(2024, 6, 20)}}, {"env": {"A": "", "B": "2024-06-20"}}),
        ({"port": 80, "tcp_ports": [1883], "sticky": True}, {"tcp_ports": {1883: 1883}, "sticky": "cookie", "assets": False}),
        ({"port": 80, "protocol": "grpc", "routes": ["/a.B/"]}, {"requests": [], "smoke": [], "assets": False}),
        (
            {"port": 80, "routes": [{"host": "www.a.org", "redirect": "a.org"}, {"host": "*.a.org", "path": "/x", "strip": True}]},
            {"requests": [{"host": "www.a.org", "path": "/x", "below": 500}], "smoke": [{"host": "www.a.org", "path": "/", "below": 500}]},
        ),
        (
            {"port": 80, "routes": ["/", {"path": "/admin", "login": True}], "logins": {"a": "b"}, "probe": ["/admin/x"]},
            {"requests": [], "smoke": [{"host": "", "path": "/admin/x", "below": 400}]},
        ),
        ({"uses": ["redis"], "user": 1000}, {"uses": {"redis": {}}, "user": "1000"}),
        ({"uses": {"redis": None}, "health": None}, {"uses": {"redis": {}}, "health": ""}),
        ({"port": 80, "routes": [{"host": "API.example.org"}]}, {"requests": [{"host": "api.example.org", "path": "/", "below": 500}]}),
        ({"port": 80, "routes": ["/a", "/b/"], "probe": "/b/x?y=1"}, {"requests": [{"host": "", "path": "/b/x?y=1", "below": 400}]}),
    ],
)
def test_keys_are_read(keys, read):
    app, found = spec.parse("backend", {**BASE, **keys})
    assert (found, {key: app[key] for key in read}) == ([], read)


@pytest.mark.parametrize(
    ("keys", "key", "said"),
    [
        ({"image": None}, "image", "is missing"),
        ({"health_command": "ok", "port": 80}, "health_command", "for workers"),
        ({"health_command": "ok", "schedule": "@daily"}, "health_command", "for workers"),
        ({"prot": 80}, "prot", "did you mean port?"),
        ({"port": 70000}, "port", "from 1 to 65535"),
        ({"port": True}, "port", "not a number"),
        ({"cpus": "nan"}, "cpus", "out of range"),
        ({"routes": ["/a"]}, "routes", "needs a port"),
        ({"port": 80, "routes": ["api"]}, "routes[0]", "a path such as"),
        ({"port": 80, "routes": ["/a; return 200"]}, "routes[0]", "a path such as"),
        ({"port": 80, "routes": ["/a/../b"]}, "routes[0]", "a path such as"),
        ({"port": 80, "routes": ["/.platform/x"]}, "routes[0]", "the platform needs"),
        ({"port": 80, "routes": [{"host": "a.*.example.org"}]}, "routes[0].host", "may begin with *."),
        ({"port": 80, "routes": [{"pth": "/"}]}, "routes[0].pth", "did you mean path?"),
        ({"port": 80, "health": "/a'\nb"}, "health", "percent-encoded"),
        ({"port": 80, "routes": ["/docs"], "probe": ["/docsify"]}, "probe", "none of its routes"),
        ({"port": 80, "schedule": "@daily"}, "port", "scheduled job"),
        ({"schedule": "0 2 * *"}, "schedule", "4 fields"),
        ({"command": "a && b"}, "command", "needs a shell"),
        ({"command": "serve --port $PORT"}, "command", "[sh, -c"),
        ({"command": "serve --port=${PORT}"}, "command", "fill in $NAME"),
        ({"entrypoint": "serve `id`"}, "entrypoint", "needs a shell"),
        ({"env": {True: "1"}}, "env", "in quotes"),
        ({"env": {"A": "x" * 140000}}, "env.A", "too long"),
        ({"secrets": {"A": None}}, "secrets.A", 'write ""'),
        ({"secrets": {"A": "${redis.url}"}}, "secrets.A", "need an entry in uses"),
        ({"uses": ["s3"], "files": {"/a": "${s3.public_url}"}}, "files./a", "uses.s3.public_host"),
        ({"port": "22:22"}, "port", "not a number"),
        ({"port": 80, "tcp_ports": ["2222:22"]}, "tcp_ports[0]", "{2222: 22}"),
        ({"port": 80, "routes": [{"host": "a.org", "redirect": "a.org"}]}, "routes[0]", "to itself"),
        ({"port": 80, "routes": [{"redirect": 'https://a.org/";'}]}, "routes[0].redirect", "a host name, a URL or a path"),
        ({"port": 80, "routes": [{"login": True}]}, "logins", "is missing"),
        ({"port": 80, "routes": ["/"], "logins": {"a": "b"}}, "logins", "protects no route"),
        ({"port": 80, "routes": [{"login": True}], "logins": {"a:b": "c"}}, "logins", "a user name"),
        ({"volumes": {"a": {"pth": "/a"}}}, "volumes.a.pth", "did you mean path?"),
        ({"volumes": {"a": "/a"}, "files": {"/a": "x"}}, "files", "also a volume"),
        # One fault gives one finding.
        ({"prot": 80, "routes": ["/"], "health": "/up"}, "prot", "did you mean port?"),
        ({"routes": ["/"], "health": "/up"}, "routes", "routes, health together with port"),
        ({"hosts": None, "host": "app"}, "host", "did you mean hosts?"),
        ({"use": ["redis"], "env": {"A": "${redis.url}"}}, "use", "did you mean uses?"),
        ({"uses": ["reddis"], "env": {"A": "${redis.url}"}}, "uses.reddis", "did you mean redis?"),
        ({"command": "a 'b"}, "command", "cannot be split"),
        ({"before_deploy": ""}, "before_deploy", "is empty"),
        ({"env": ["A=1"]}, "env", "not a dictionary"),
        ({"env": {"A": {"b": 1}}}, "env.A", "not a text"),
        ({"env": {"A": "1"}, "secrets": {"A": "2"}}, "secrets.A", "also in env"),
        ({"secret_files": {"../x": "1"}}, "secret_files", "a file name"),
        ({"writable": ["/run/secrets/x"]}, "writable[0]", "the platform needs"),
        ({"volumes": {"a": "/data:rw"}}, "volumes.a", "without ':'"),
        ({"capabilities": ["ALL"]}, "capabilities[0]", "one Linux capability"),
        ({"uses": {"mongo": {}}}, "uses.mongo", "did you mean mongodb?"),
        ({"uses": ["neo4j"], "env": {"A": "${neo4j.url}"}}, "uses.neo4j", "no tier offers"),
        ({"uses": {"mongodb": {"db": "x"}}}, "uses.mongodb.db", "not an option"),
        ({"uses": {"mongodb": {"database": "Admin"}}}, "uses.mongodb.database", "other than admin"),
        ({"uses": {"s3": {"buckets": ["gold", "*"]}}}, "uses.s3.buckets[1]", "small letters"),
        ({"uses": {"redis": {"key_prefix": "a +@all"}}}, "uses.redis.key_prefix", "letters, digits"),
        ({"uses": ["redis"], "env": {"A": "${redis.uri}"}}, "env.A", "did you mean redis.url?"),
        ({"env": {"A": "${redis.url}"}}, "env.A", "need an entry in uses"),
        ({"uses": ["redis"], "env": {"a.b": "${redis.url}"}}, "env.a.b", "holds a secret"),
        ({"uses": ["redis"], "command": "celery -b ${redis.url}"}, "command", "only filled in in env"),
    ],
)
def test_bad_input_names_the_application_and_the_key(keys, key, said):
    (problem,) = problems(keys)
    assert problem.variable == f"platform_apps.backend.{key}"
    assert said in str(problem)


def test_all_faults_of_a_key_come_at_once():
    found = problems({"env": {"A": [], "B": "", "C": {}}, "port": 80, "routes": ["a", {"host": "-", "strip": 3}], "uses": {"redis": {"a": 1, "b": 2}}})
    assert [problem.key for problem in found] == ["env.A", "env.C", "routes[0]", "routes[1].host", "routes[1].strip", "uses.redis.a", "uses.redis.b"]


@pytest.mark.parametrize("keys", [{"secrets": {"A": "hunter2\0"}}, {"secrets": ["hunter2"]}, {"secret_files": {"a": ["hunter2"]}}, {"env": "A=hunter2"}])
def test_a_refusal_shows_no_secret(keys):
    (problem,) = problems(keys)
    assert "hunter2" not in repr(problem)


@pytest.mark.parametrize("name", ["Backend", "1st", "a--b", "web-b", "x-job", "a" * 33, "a/b", "a\n"])
def test_a_name_that_cannot_be_used_is_refused(name):
    assert [problem.problem for problem in spec.parse(name, BASE)[1]] == ["has a name that cannot be used"]


def test_the_reference_lists_every_key():
    table = (REPOSITORY / "docs/reference/applications.md").read_text().partition("## Keys")[2].partition("\n## ")[0]
    assert {key for row in table.splitlines() if row.startswith("| `") for key in re.findall(r"`(\w+)`", row.split("|")[1])} == set(spec.KEYS)
