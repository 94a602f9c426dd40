# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform without the example application: its accounts, and its templates without the secrets of absent tiers."""

from __future__ import annotations

import pytest
import templates
from templates import REPOSITORY, evaluate, inventory, render

ADMINS = {"minio_root_password": "of-minio", "mongodb_admin_password": "of-mongodb"}
DATA = ["minio", "redis", "mongodb"]


def only(*names):
    return {name: hosts for name, hosts in inventory()[0].items() if name in ("all", *names)}


@pytest.fixture(autouse=True)
def without_secrets_of_the_example(monkeypatch):
    for name in ("redis_api_password", "redis_pipeline_password"):
        monkeypatch.delitem(templates.SECRETS, name)


def test_the_ports_of_an_application_are_reserved_on_a_host_of_the_edge():
    def reserved(group):
        apps = {"shop": {"image": "images.example.org/shop:1", "hosts": group, "port": 8000, "host_port": 21000}}
        given = {"groups": only("edge", "ops"), "inventory_hostname": "node1", "platform_apps": apps, "__host_is_container": False}
        text = render("host", "etc/sysctl.d/61-platform-applications.conf", "network", **given)
        return text.partition("ip_local_reserved_ports = ")[2].split()[0]

    assert (reserved("edge"), reserved("ops")) == ("26379,27017,21000,21001", "26379,27017")


def test_the_data_tiers_have_nothing_of_the_example():
    given = {"groups": only("edge", *DATA), **ADMINS}
    minio = "{{ [minio_buckets | map(attribute='name'), minio_policies | map(attribute='name'), minio_users | rejectattr('state', 'eq', 'absent')] }}"
    buckets, policies, users = evaluate("minio", minio, **given)
    assert (buckets, policies, [user["access_key"] for user in users]) == (["probe", "ledger"], ["platform-probe", "backup"], ["platform-probe"])
    roles, users, indexes = evaluate("mongodb", "{{ [mongodb_roles | map(attribute='name'), mongodb_users, mongodb_indexes] }}", **given)
    assert (roles, [user["name"] for user in users if user.get("state") != "absent"], indexes) == (["platform-probe"], ["admin", "platform-probe"], [])
    assert list(evaluate("redis", "{{ redis_acl }}", **given)) == ["platform-probe", "backup"]


def test_the_accounts_of_redis_stay_the_same_when_applications_are_reordered_or_renamed():
    def accounts(**apps):
        entry = {"image": "images.example.org/shop:1", "hosts": "edge", "uses": ["redis"]}
        given = {"groups": only("edge", "redis"), "platform_apps": {name: entry | apps[name] for name in apps}}
        asked = "{{ query('novacorrente.platform.app_accounts', 'redis') }}"
        return evaluate("redis", asked, platform_ca_passphrase="of-the-ca", **given)

    before = accounts(web={}, other={})
    assert [account["name"] for account in before] == ["app_other", "app_web"]
    assert accounts(other={}, web={}) == accounts(blog={"data_name": "web"}, other={}) == before


@pytest.mark.parametrize("example", [[], ["api", "worker"]])
def test_the_probe_logs_in_to_accounts_that_exist(example):
    apps = ("minio_api_secret_key", "minio_pipeline_secret_key", "mongodb_api_password", "redis_api_password", "redis_pipeline_password")
    secrets = {**templates.SECRETS, **ADMINS, **{name: f'"{name}: #' for name in apps if example}}
    given = {"groups": only("edge", *DATA, *example), "hostvars": {host: {**values, **secrets} for host, values in inventory()[1].items()}, **secrets}
    s3, mongodb, redis = map(evaluate("probe", "{{ __probe_systems }}", **given).get, ("s3", "mongodb", "redis"))
    users = evaluate("minio", "{{ minio_users | selectattr('state', 'eq', 'present') | items2dict('access_key', 'secret_key') }}", **given)
    assert users[s3["access_key"]] == s3["secret_key"] != ADMINS["minio_root_password"] and 8 <= len(s3["secret_key"]) <= 40
    users = {user["name"]: user["password"] for user in evaluate("mongodb", "{{ mongodb_users }}", **given) if user.get("state") != "absent"}
    assert users[mongodb["username"]] == mongodb["password"] != ADMINS["mongodb_admin_password"]
    assert evaluate("redis", "{{ redis_acl_passwords }}", **given)[redis["username"]] == redis["password"]
    assert f"user {redis['username']} on" in render("redis", "secrets/cache.acl", **given)


@pytest.mark.parametrize("tiers", [["edge"], ["redis"], ["edge", "registry", "minio", "mongodb"]], ids="+".join)
def test_templates_render_with_any_tiers(tiers):
    given = {"groups": only("prometheus", *tiers), "mongodb_keyfile": "a" * 40, "edge_vrrp_password": "of-vrrp", **ADMINS}
    trees = [(tier, "release") for tier in tiers if tier != "registry"] + [("prometheus", "files")]
    for role, tree in trees:
        folder = REPOSITORY / "roles" / role / "templates" / tree
        texts = [render(role, str(path.relative_to(folder).with_suffix("")), tree, **given) for path in folder.rglob("*.j2")]
        assert texts and not any(f"user {name} " in text or "ApplicationFailing" in text for text in texts for name in ("api", "pipeline"))
    assert evaluate("probe", "{{ __probe_systems }}", **{**given, "groups": only("edge")}) == {}
