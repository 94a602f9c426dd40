# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications that serve others: their keys, names and ports, and their part in restores and copies."""

import pytest
import yaml
from applications import BASE, DOMAIN, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import (
    compose,
    host_names,
    links,
    services,
    spec,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import companions, recipe

APPS = {
    "front": {"port": 80, "uses": ["php", "pdf"], "copies": {"outgoing": ["mail.example:25"]}},
    "php": {
        "ports": [9000],
        "aliases": ["app"],
        "uses": ["db"],
        "secrets": {"URL": "mysql://shop:shared%2Fword@db/shop", "KEY": "SECRET-own"},
    },
    "pdf": {"port": 9000},
    "db": {"ports": [3306], "stateful": True, "secrets": {"PASSWORD": "shared/word", "ROOT": "SECRET-root"}},
}
CATALOG = catalog_with(APPS)[0]
PROVIDERS = services.providers_of(CATALOG)


def member(name, user="", **keys):
    app = spec.parse(name, BASE | APPS.get(name, {}) | keys)[0]
    settings = {"addresses": {}}
    uses = {each: services.fields_of(name, {}, PROVIDERS[each]["offers"], settings, "", "") for each in app["uses"]}
    return compose.Member(app, ImageConfig("r/a:1", [], ["serve"], user), "a1", "", DOMAIN, PROVIDERS, uses, "haproxy")


@pytest.mark.parametrize(
    ("keys", "variable"),
    [
        ({"ports": [0]}, "ports[0]"),
        ({"ports": [1], "routes": ["/"]}, "routes"),
        ({"aliases": ["db"]}, "aliases"),
        ({"ports": [1], "aliases": ["a b"]}, "aliases[0]"),
        ({"health_port": 9000}, "health_port"),
        ({"stateful": True, "replicas": 2}, "replicas"),
        ({"stateful": True, "strategy": "start_first"}, "strategy"),
        ({"stateful": {"max_pause_seconds": 0}}, "stateful.max_pause_seconds"),
        ({"stateful": True, "hosts": None, "kubernetes": "one"}, "stateful"),
        ({"once": True, "port": 80}, "port"),
        ({"once": True, "schedule": "@daily"}, "once"),
        ({"port": 80, "routes": ["/", {"path": "/admin", "port": 81}]}, "routes"),
    ],
)
def test_what_is_refused(keys, variable):
    assert [problem.key for problem in spec.parse("a", BASE | keys)[1]] == [variable]


def test_a_stateful_application_has_one_member_and_one_release():
    app = member("db").app
    assert (CATALOG["db"]["hosts"], app["starts_first"], CATALOG["db"]["clients"]) == (["a1"], False, ["php"])


def test_two_services_with_one_port_get_two_addresses():
    file = yaml.safe_load(compose.files_of(member("front"))["release/compose.yml"])
    app, proxy = (file["services"][name] for name in ("app", "proxy"))
    assert "pdf" in proxy["networks"]["default"]["aliases"] and file["networks"] == {"links2": {"internal": True}}
    assert proxy["networks"]["links2"] == {"aliases": ["links2.invalid", "php"]}
    assert app["external_links"] == ["links2.invalid:app"] and "links2" in app["networks"]


def test_one_name_for_two_services_is_refused():
    (problem,) = catalog_with(APPS | {"pdf": {"port": 1, "aliases": ["app"]}})[1]
    assert "front.uses.php has the host name app, as has pdf" in str(problem)


@pytest.mark.parametrize(("port", "codes"), [(80, []), (9000, ["APP_PORT"])])
def test_a_pod_has_one_address(port, codes):
    app = member("front", hosts=None, kubernetes="one", port=port).app
    assert [problem.code for problem in links.problems(app, PROVIDERS)] == codes


@pytest.mark.parametrize(("of_image", "user"), [("", "root"), ("node", "node")])
def test_allow_root_keeps_the_user_of_the_image(of_image, user):
    assert member("pdf", of_image, allow_root=True).user == user


@pytest.mark.parametrize(
    ("keys", "said"),
    [
        ({"env": {"A": "http://pdf:9000/a", "B_HOST": "app", "C": "s3://db/a", "D": "http://front", "E": "db"}}, ""),
        ({"env": {"A_HOST": "localhost", "B": "https://example.org", "C": "${pdf.url}", "D": "at 12:30"}}, ""),
        ({"files": {"/a": "upstream pdf { server php:9000; }\nproxy_pass http://pdf;\n# db:3306"}}, ""),
        ({"env": {"DB_HOST": "db"}}, "names db, which will not resolve"),
        ({"files": {"/a": "dsn = mysql:host=db;port=3306"}}, "names db, which will not resolve"),
        ({"command": "wait pdf:81"}, "a port that pdf does not offer"),
        ({"secrets": {"A": "amqp://a:hush@queue"}}, "neither in uses nor in the public DNS"),
    ],
)
def test_host_names_that_will_not_resolve(keys, said):
    apps = {name: member(name).app for name in APPS}
    found = "".join(map(str, host_names.problems(member("front", **keys).app, apps, PROVIDERS)))
    assert said in found and bool(found) == bool(said) and "hush" not in found


def test_a_restore_of_the_database_holds_its_callers():
    records = {name: {"data": [{"tier": "volumes", "name": f"{name}/data"}]} for name in APPS}
    records.update(api={"data": []}, applier={"data": []})
    assert holds.users(CATALOG, ["volumes"], "db", records) == ["db", "php", "front"]
    assert holds.users(CATALOG, ["volumes"], "pdf", records) == ["pdf"]


def test_a_copy_has_the_database_and_only_its_login():
    names = companions.names_of("front", CATALOG)
    vault = {f"vault_{key}": text for name in names for key, text in APPS[name]["secrets"].items()}
    site = recipe.Site("/srv", "haproxy", "", vault, {})
    made = recipe.recipe_of(member("front"), site, "", list(map(member, names)))
    assert names == ["db", "php"] and "SECRET" not in str(made) and not made["outgoing"]
    assert made["companions"][1]["files"]["secrets/shared/env/URL"] == APPS["php"]["secrets"]["URL"]
    assert made["notes"][0] == "The copy has no pdf, and cannot reach that of production."
