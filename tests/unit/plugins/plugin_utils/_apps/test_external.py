# SPDX-License-Identifier: GPL-3.0-or-later
"""Services outside the platform: their values, their secrets and what is refused."""

from __future__ import annotations

import base64
import json

import pytest
from applications import BASE, catalog_with
from authority import Authority

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, external, references, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.objects import Builder

PASSWORD, ENCODED = "hunter2 @:/?#%&+${a.b}é", "hunter2%20%40%3A%2F%3F%23%25%26%2B%24%7Ba.b%7D%C3%A9"
USES = {
    "postgresql": {"url": "postgres://me@db/shop", "password": PASSWORD},
    "mongodb": {"url": "mongodb://me@a:1,b:2/?replicaSet=rs", "password": PASSWORD, "database": "shop"},
    "redis": {"url": f"rediss://:{ENCODED}@[2001:db8::1]:6380\n"},
    "neo4j": {"url": f"neo4j+s://me:{ENCODED}@graph"},
    "s3": {"url": "https://s3.example.org:8443/", "access_key": "me", "secret_key": PASSWORD},
}


def read(**keys):
    app, problems = spec.parse("shop", {**BASE, **keys})
    return app, [*problems, *references.problems(app, {})]


@pytest.mark.parametrize(
    ("reference", "value"),
    [
        ("postgresql.url", f"postgresql://me:{ENCODED}@db/shop?sslmode=require"),
        ("postgresql.jdbc_url", f"jdbc:postgresql://db/shop?user=me&password={ENCODED}&sslmode=require"),
        ("postgresql.port", "5432"),
        ("mongodb.url", f"mongodb://me:{ENCODED}@a:1,b:2/shop?replicaSet=rs&authSource=admin&tls=true"),
        ("redis.url", f"rediss://:{ENCODED}@[2001:db8::1]:6380/0"),
        ("redis.host", "2001:db8::1"),
        ("redis.password", PASSWORD),
        ("neo4j.url", "neo4j+s://graph"),
        ("neo4j.username", "me"),
        ("s3.endpoint", "s3.example.org:8443"),
        ("s3.public_url", "https://s3.example.org:8443"),
    ],
)
def test_values(reference, value):
    assert external.values_of(external.services_in(USES))[reference] == value


def test_it_has_the_same_values_as_the_platforms_own_service():
    offers = [source.descriptor["offers"] for source in own_sources() if "offers" in source.descriptor]
    own = {offer["name"]: set(offer["values"]) for offer in offers}
    assert {name: {*found.plain, *found.secret} for name, found in external.services_in(USES).items()} == own


@pytest.mark.parametrize("without", [(), ("api", "minio", "redis", "mongodb", "neo4j")])
def test_it_needs_no_tier_and_gets_no_access_to_one(without):
    catalog, problems = catalog_with({"shop": {"uses": USES}}, without)
    assert (problems, catalog["shop"]["uses"]) == ([], []) and "hunter2" not in repr(catalog)


@pytest.fixture
def member(tmp_path):
    """An application that has every value in a variable."""

    def make(**keys):
        uses = {**USES, "postgresql": {**USES["postgresql"], "ca": Authority(tmp_path).file.read_text()}}
        env = {name.replace(".", "_"): f"${{{name}}}" for name in external.values_of(external.services_in(uses))}
        app, problems = read(uses=uses, env=env, **keys)
        assert problems == []
        return compose.Member(app, ImageConfig("shop:1", ["serve"]), "a1", "192.0.2.1", "example.org", {}, {}, "")

    return make


def test_on_a_host_passwords_are_only_in_secret_files(member):
    files = compose.files_of(member())
    assert all(path.startswith("release/secrets/") for path, text in files.items() if "hunter2" in text)
    assert files["release/secrets/shared/env/s3_secret_key"] == files["release/secrets/external/redis"] == PASSWORD
    assert files["release/secrets/shared/env/postgresql_url"].endswith("verify-full&sslrootcert=/.platform-ca/postgresql.crt")
    assert 'target: "/.platform-ca/postgresql.crt"' in files["release/compose.yml"]


def test_on_kubernetes_passwords_are_only_in_the_secret(member):
    cluster = target.cluster_of("prod", {"context": "prod"}, "platform")
    secret, *others = Builder(member(hosts=None, kubernetes="prod"), cluster, {}, "Etc/UTC").objects()
    assert base64.b64decode(secret["data"]["env.neo4j_password"]).decode() == PASSWORD
    assert "hunter2" not in json.dumps(others) and '"mountPath": "/.platform-ca/postgresql.crt"' in json.dumps(others)


@pytest.mark.parametrize(
    ("service", "change", "key"),
    [
        ("postgresql", {"url": None}, "url"),
        ("postgresql", {"url": ""}, "url"),
        ("postgresql", {"url": "mysql://me:hunter2@db/shop"}, "url"),
        *[("postgresql", {"url": f"postgres://me:12{odd}hunter2@db/shop"}, "url") for odd in (*"@/?#% ", "%00", "%ff")],
        ("postgresql", {"url": "postgres://me:hunter2/shop"}, "url"),
        ("postgresql", {"url": "postgres://me@localhost/shop"}, "url"),
        ("postgresql", {"url": "postgres://me@db"}, "database"),
        ("postgresql", {"password": None}, "password"),
        ("postgresql", {"password": ["hunter2"]}, "password"),
        ("postgresql", {"pooling": "session"}, "pooling"),
        ("postgresql", {"ca": "files/ca.pem"}, "ca"),
        ("mongodb", {"url": "mongodb://db"}, "username"),
        ("redis", {"database": "shared"}, "database"),
        ("s3", {"url": "https://s3.example.org/bucket"}, "url"),
        ("s3", {"secret_key": ""}, "secret_key"),
    ],
)
def test_a_fault_has_one_finding_without_the_password(service, change, key):
    _app, problems = read(uses={service: {**USES[service], **change}}, env={"URL": f"${{{service}.url}}"})
    assert [each.key for each in problems] == [f"uses.{service}.{key}"] and "hunter2" not in str(problems[0])


@pytest.mark.parametrize("uses", ["redis://:hunter2@db", {"redis": "redis://:hunter2@db"}, [{"s3": USES["s3"]}]])
def test_a_url_in_the_wrong_place_is_not_shown(uses):
    (problem,) = read(uses=uses)[1]
    assert "option url" in str(problem) and "hunter2" not in str(problem)


@pytest.mark.parametrize("key", ["env", "secrets"])
def test_a_ca_file_needs_a_ca(key):
    assert [each.code for each in read(uses=USES, **{key: {"CA": "${s3.ca_file}"}})[1]] == ["APP_REFERENCE"]


@pytest.mark.parametrize(
    ("service", "verified", "unverified"),
    [
        ("postgresql", "postgres://me@db/shop?sslmode=verify-full", "postgres://me@db/shop"),
        ("mongodb", "mongodb+srv://me@db.example.org", "mongodb://me@db/?ssl=false"),
        ("redis", "rediss://db", "redis://db"),
        ("neo4j", "bolt+s://:p@db", "bolt+ssc://:p@db"),
        ("s3", "https://s3", "http://s3"),
    ],
)
def test_a_connection_without_verified_tls_is_noticed(service, verified, unverified):
    assert not external.service_of(service, {**USES[service], "url": verified}).tls_fix
    assert external.service_of(service, {**USES[service], "url": unverified}).tls_fix
