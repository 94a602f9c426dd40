# SPDX-License-Identifier: GPL-3.0-or-later
"""A preset logs in with its role's account while the vault has that password, and otherwise as any application."""

import importlib
import json

import pytest
from owner_system import DOMAIN, OLD_LOGINS, prod
from plays import REPOSITORY

# The preset, the service, its old account, and the secret of that.
LOGINS = [
    ("api", "redis", "api", "redis_api_password"),
    ("api", "minio", "api", "minio_api_secret_key"),
    ("api", "mongodb", "api", "mongodb_api_password"),
    ("api", "neo4j", "api", "neo4j_api_password"),
    ("worker", "redis", "pipeline", "redis_pipeline_password"),
    ("worker", "minio", "pipeline", "minio_pipeline_secret_key"),
    ("scheduler", "redis", "pipeline", "redis_pipeline_password"),
    ("applier", "mongodb", "applier", "mongodb_applier_password"),
    ("applier", "neo4j", "applier", "neo4j_applier_password"),
]
OLD_ACCOUNTS = {
    "redis": "__redis_users",
    "minio": "__minio_accounts | dict2items | selectattr('value') | map(attribute='key')",
    "mongodb": "mongodb_users[1:] | selectattr('state', 'eq', 'present') | map(attribute='name')",
    "neo4j": "neo4j_users | map(attribute='name')",
}


@pytest.fixture(scope="module")
def systems(tmp_path_factory):
    return {"new": prod(tmp_path_factory.mktemp("new")), "old": prod(tmp_path_factory.mktemp("old"), **OLD_LOGINS)}


def login(system, name, service):
    found = system.environment(name)
    keys = ("ACCESS_KEY", "SECRET_KEY") if service == "minio" else ("USERNAME", "PASSWORD")
    return tuple(found[f"{service.upper()}_{key}"] for key in keys)


def old_accounts(system, service):
    return system.evaluate(service, f"{{{{ {OLD_ACCOUNTS[service]} }}}}")


@pytest.mark.parametrize(("name", "service", "account", "secret"), LOGINS)
def test_the_old_account_stays_with_its_password(systems, name, service, account, secret):
    assert login(systems["old"], name, service) == (account, OLD_LOGINS[secret])
    assert account in old_accounts(systems["old"], service)


@pytest.mark.parametrize(("name", "service", "account", "_secret"), LOGINS)
def test_without_that_password_it_has_the_account_of_an_application(systems, name, service, account, _secret):
    offered = "s3" if service == "minio" else service
    accounts = systems["new"].evaluate(service, f"{{{{ query('novacorrente.platform.app_accounts', '{offered}') }}}}")
    user, password = login(systems["new"], name, service)
    assert [each for each in map(json.dumps, accounts) if f'"{user}"' in each and f'"{password}"' in each]
    assert account not in old_accounts(systems["new"], service)


def test_each_password_decides_for_itself(tmp_path, systems):
    system = prod(tmp_path, redis_api_password=OLD_LOGINS["redis_api_password"])
    for name, service, _account, secret in LOGINS:
        expected = systems["old" if secret == "redis_api_password" else "new"]
        assert login(system, name, service) == login(expected, name, service)


@pytest.fixture
def settings(monkeypatch, tmp_path):
    """Loads an environment with a module of the example. The CA's file is at another place than in a container."""
    for folder in ("api", "pipeline"):
        monkeypatch.syspath_prepend(REPOSITORY / "examples/pipeline/source" / folder)
    (tmp_path / "ca.crt").write_text("certificate")

    def read(module, environment):
        moved = {name: value.replace("/.platform/ca.crt", f"{tmp_path}/ca.crt") for name, value in environment.items()}
        return importlib.import_module(module), moved

    return read


@pytest.mark.parametrize("kind", ["new", "old"])
def test_the_api_accepts_its_environment(systems, settings, kind):
    module, environment = settings("app.settings", systems[kind].environment("api"))
    found = module.Settings.load(environment)
    assert (found.redis_port, found.redis_queue_port, found.redis_tls) == (6378, 6379, False)
    assert (found.cors_origins, list(found.users), len(found.neo4j.uris)) == ((f"https://{DOMAIN}",), ["admin"], 3)


@pytest.mark.parametrize("kind", ["new", "old"])
def test_the_applier_accepts_its_environment(systems, settings, kind):
    module, environment = settings("app.settings", systems[kind].environment("applier"))
    reader = module.Reader(environment)
    mongodb, neo4j = module.load_stores(reader)
    assert (reader.findings, mongodb.database, len(neo4j.uris)) == ([], "platform", 1)


@pytest.mark.parametrize("kind", ["new", "old"])
@pytest.mark.parametrize("name", ["worker", "scheduler"])
def test_the_pipeline_accepts_its_environment(systems, settings, name, kind):
    module, environment = settings("pipeline.settings", systems[kind].environment(name))
    found = module.Settings.load(environment, store=name == "worker", redis=True)
    assert (found.redis.host, found.redis.port, found.alerts.platform) == ("redis", 6379, "novacorrente-prod")
