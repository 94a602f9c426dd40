# SPDX-License-Identifier: GPL-3.0-or-later
"""Each option of a preset reaches its release, wherever the inventory sets it."""

import json

import pytest
from owner_system import OLD_LOGINS, PRESETS, prod, reference
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import PROXY_MEMORY_MIB
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of

TABLE = REPOSITORY / "examples/pipeline/tables/iowa-electricity.csv"
USERS = {"maria": {"password_hash": "scrypt$1", "roles": ["reader"]}}
SERVERS = ["192.0.2.91:1", "192.0.2.92:1"]


def container(prefix):
    return {
        f"{prefix}_image": (reference("other"), "image", reference("other")),
        f"{prefix}_memory_mib": (777, "mem_limit", "777m"),
        f"{prefix}_cpus": (1.75, "cpus", "1.75"),
    }


def program(name):
    return {
        **container(name),
        f"{name}_uid": (20001, "user", "20001:20001"),
        f"{name}_log_level": ("debug", "LOG_LEVEL", "debug"),
        f"{name}_sentinels": (SERVERS, "REDIS_SENTINELS", ",".join(SERVERS)),
        f"{name}_redis_username": ("other", "REDIS_USERNAME", "other"),
    }


def store(name):
    buckets = {layer: f"MINIO_BUCKET_{layer.upper()}" for layer in ("bronze", "silver", "gold")}
    return {
        f"{name}_minio_endpoint": (SERVERS[0], "MINIO_ENDPOINT", SERVERS[0]),
        f"{name}_minio_access_key": ("other", "MINIO_ACCESS_KEY", "other"),
        f"{name}_query_memory_mib": (111, "DUCKDB_MEMORY_LIMIT", "111MiB"),
        **{f"{name}_bucket_{layer}": (f"my-{layer}", buckets[layer], f"my-{layer}") for layer in buckets},
    }


# By option: another value, the variable, key of Compose or mounted file that it goes to, and what that then contains.
OPTIONS = {
    "api": {
        **program("api"),
        **store("api"),
        "api_version": ("7.7", "API_VERSION", "7.7"),
        "api_cors_origins": (["https://a.test", "https://b.test"], "CORS_ORIGINS", "https://a.test,https://b.test"),
        "api_public_tables": (["a", "b"], "PUBLIC_TABLES", "a,b"),
        "api_users": (USERS, "API_USERS", json.dumps(USERS)),
        "api_token_ttl": (77, "TOKEN_TTL_SECONDS", "77"),
        "api_login_attempts_per_minute": (78, "LOGIN_ATTEMPTS_PER_MINUTE", "78"),
        "api_cache_ttl": (79, "CACHE_TTL_SECONDS", "79"),
        "api_cache_mib": (2, "DUCKDB_CACHE_BYTES", "2097152"),
        "api_drain_seconds": (7, "DRAIN_SECONDS", "7"),
        "api_shutdown_grace_seconds": (81, "SHUTDOWN_GRACE_SECONDS", "81"),
        "api_mongodb_members": (SERVERS, "MONGODB_URI", f"mongodb://{','.join(SERVERS)}/"),
        "api_mongodb_replica_set": ("rs7", "MONGODB_URI", "replicaSet=rs7"),
        "api_mongodb_database": ("other", "MONGODB_DATABASE", "other"),
        "api_mongodb_username": ("other", "MONGODB_USERNAME", "other"),
        "api_mongodb_password": ("of-mongodb", "MONGODB_PASSWORD", "of-mongodb"),
        "api_neo4j_members": (SERVERS, "NEO4J_URIS", f"{SERVERS[0]},neo4j+s://{SERVERS[1]}"),
        "api_neo4j_edition": ("enterprise", "NEO4J_EDITION", "enterprise"),
        "api_neo4j_username": ("other", "NEO4J_USERNAME", "other"),
        "api_neo4j_password": ("of-neo4j", "NEO4J_PASSWORD", "of-neo4j"),
        "api_neo4j_max_lag": (82, "NEO4J_MAX_LAG", "82"),
        "api_trusted_proxies": (["192.0.2.93"], "FORWARDED_ALLOW_IPS", "192.0.2.93"),
        "api_secret_key": ("signs-tokens", "SECRET_KEY", "signs-tokens"),
        "api_admin_password": ("of-the-admin", "API_ADMIN_PASSWORD", "of-the-admin"),
    },
    "worker": {
        **program("worker"),
        **store("worker"),
        "worker_tables": ([{"name": "mine"}], "/etc/pipeline/sources.yml", "- name: mine"),
        "worker_source_files": ([{"path": "sources/my.csv", "src": str(TABLE)}], "/sources/my.csv", TABLE.read_text()),
        "worker_scratch_mib": (333, "tmpfs", "size=333m"),
        "worker_max_source_mib": (2, "PIPELINE_MAX_SOURCE_BYTES", "2097152"),
        "worker_stop_grace_seconds": (77, "stop_grace_period", "77s"),
    },
    "scheduler": {
        **program("scheduler"),
        "scheduler_cron": ("7 7 * * *", "PIPELINE_SCHEDULE", "7 7 * * *"),
        "scheduler_time_zone": ("Asia/Tokyo", "PIPELINE_TIMEZONE", "Asia/Tokyo"),
        "scheduler_misfire_seconds": (77, "PIPELINE_MISFIRE_SECONDS", "77"),
    },
    "applier": container("neo4j_applier"),
    "frontend": container("frontend"),
}
# test_turned_on.py has it.
SWITCHES = {"frontend_enabled"}
# test_in_a_cluster.py has these.
SWITCHES |= {"api_kubernetes", "worker_kubernetes"}


def values_of(name):
    return {option: value for option, (value, _where, _text) in OPTIONS[name].items()}


def not_arrived(system, name):
    found = {**system.container(name), **system.environment(name)}
    found.update(compose.mounted_files(system.member(name)).values())
    return [option for option, (_value, where, text) in OPTIONS[name].items() if text not in str(found.get(where))]


@pytest.fixture(scope="module")
def unchanged(tmp_path_factory):
    return prod(tmp_path_factory.mktemp("unchanged"), **OLD_LOGINS)


@pytest.mark.parametrize("name", PRESETS)
def test_the_table_has_another_value_for_each_option(unchanged, name):
    assert set(not_arrived(unchanged, name)) == set(options_of(str(REPOSITORY / "roles" / name))) - SWITCHES


@pytest.mark.parametrize("place", ["all", "group", "hosts"])
@pytest.mark.parametrize("name", PRESETS)
def test_each_option_reaches_the_release_and_all_hosts_agree(tmp_path, unchanged, name, place):
    group = "neo4j" if name == "applier" else name
    files = {
        "all": ["group_vars/all/zz.yml"],
        "group": [f"group_vars/{group}.yml"],
        "hosts": [f"host_vars/{host}.yml" for host in unchanged.groups[group]],
    }[place]
    other = {"other.yml": {"ops": {"hosts": {"node4": {"ansible_host": "192.0.2.99"}}}}}
    system = prod(tmp_path, {**other, **dict.fromkeys(files, values_of(name))}, **OLD_LOGINS)
    # The host outside the group is asked first, because the first answer is kept.
    catalog = system.catalog("node4")
    assert catalog[name]["memory_mib"] == 777 + PROXY_MEMORY_MIB
    assert not_arrived(system, name) == []
    seen = [Inventory(*system.on(host)).application(name, spec.KEYS) for host in ("node4", min(system.groups[group]))]
    assert seen[0] == seen[1]


def test_a_member_gets_the_value_of_its_own_host(tmp_path):
    system = prod(tmp_path, {"host_vars/node2.yml": {"api_log_level": "debug"}})
    assert [system.environment("api", host)["LOG_LEVEL"] for host in ("node1", "node2")] == ["info", "debug"]
    members = [system.environment("applier", host)["NEO4J_URIS"] for host in ("node1", "node3")]
    assert members == ["bolt+s://192.0.2.11:7687", "bolt+s://192.0.2.13:7687"]
