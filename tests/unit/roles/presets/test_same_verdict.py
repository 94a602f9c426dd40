# SPDX-License-Identifier: GPL-3.0-or-later
"""Validation and the example's own parsers accept the same settings."""

import importlib
import json
import sys

import pytest
import yaml
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import role_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import worker
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tiers import rule_named

SOURCE = REPOSITORY / "examples/pipeline/source"
NEEDED = {"MINIO_ENDPOINT": "s3:9000", "MINIO_ACCESS_KEY": "a", "MINIO_SECRET_KEY": "b", "SECRET_KEY": "k" * 32}
SALT, DIGEST = "A" * 22 + "==", "A" * 43 + "="
HASH = f"scrypt$16384$8$1${SALT}${DIGEST}"
ENDPOINTS = ["a.org:443", "[::1]:65535", "a.org", "https://a.org:443", "a.org:0", "a.org:65536", "a.org:443/"]
HASHES = ["...", HASH, f"{HASH}$", HASH[:-4], HASH[1:], f"\u201c{HASH}\u201d", 5, None]
COSTS = ("8192$8$1", "20000$8$1", "65536$8$1", "32768$8$16", "16384$8$17")
HASHES += [HASH.replace("16384$8$1", cost) for cost in COSTS]
USERS = [{"password_hash": each} for each in HASHES] + ["password", {"password": "a"}]
USERS += [{"password_hash": HASH, "roles": roles} for roles in (["admin"], [], "reader", ["Reader"], None)]
ORIGINS = ["https://a.org", "http://a:8080", "https://a.org, https://b.org", "https://a.org/", "a.org", "*"]
ORIGINS += ["https://*.a.org", "\u201chttps://a.org\u201d", "https://a.org\u200b", "https://s\xe3o.br"]
CRONS = ["0 2 * * *", "*/15 * * * *", "0 22-2 * jan mon-fri", "0 0 L * *", "0 0 * * 5#2", "0 0 * * 7", "@daily"]
CRONS += ["0\xa02 * * *", "0 2 * * *\u200b", "0 1\u20135 * * *", "0 2 * *", "0 0 2 * * *", "60 * * * *", "*/0 * * * *"]
# By preset and option: the variable of the program, and values.
SETTINGS = {
    ("api", "api_cors_origins"): ("CORS_ORIGINS", [[each] for each in ORIGINS]),
    ("api", "api_users"): ("API_USERS", [{"maria": each} for each in USERS]),
    ("api", "api_token_ttl"): ("TOKEN_TTL_SECONDS", [59, 60, 604800, 604801]),
    ("api", "api_login_attempts_per_minute"): ("LOGIN_ATTEMPTS_PER_MINUTE", [0, 1, 10000, 10001]),
    ("api", "api_cache_ttl"): ("CACHE_TTL_SECONDS", [-1, 0, 86400, 86401]),
    ("api", "api_drain_seconds"): ("DRAIN_SECONDS", [0, 300, 301]),
    ("api", "api_shutdown_grace_seconds"): ("SHUTDOWN_GRACE_SECONDS", [0, 1, 600, 601]),
    ("api", "api_neo4j_max_lag"): ("NEO4J_MAX_LAG", [0, 1000000, 1000001]),
    ("api", "api_mongodb_database"): ("MONGODB_DATABASE", ["a-b_C", "a.b", "a" * 38, "a" * 39]),
    ("api", "api_minio_endpoint"): ("MINIO_ENDPOINT", ENDPOINTS),
    ("api", "api_sentinels"): ("REDIS_SENTINELS", [[each] for each in ENDPOINTS]),
    ("api", "platform_job_timeout"): ("PIPELINE_JOB_TIMEOUT", [9, 10, 86400, 86401]),
    ("worker", "platform_job_retries"): ("PIPELINE_RETRIES", [0, 20, 21]),
    ("worker", "worker_minio_endpoint"): ("MINIO_ENDPOINT", ENDPOINTS),
    ("worker", "worker_sentinels"): ("REDIS_SENTINELS", [[each] for each in ENDPOINTS]),
    ("scheduler", "scheduler_cron"): ("PIPELINE_SCHEDULE", CRONS),
    ("scheduler", "scheduler_misfire_seconds"): ("PIPELINE_MISFIRE_SECONDS", [59, 60, 604800, 604801]),
    ("scheduler", "platform_alert_webhook_url"): ("ALERT_WEBHOOK_URL", ["https://a.org/b", "a.org/b"]),
}
CSV = {"uri": "file:///sources/a.csv", "format": "csv"}
CHANGES = [{}, {"name": "Sales"}, {"name": 1}, {"keys": ["a"]}, {"key": "a"}, {"key": []}, {"key": [1]}]
CHANGES += [{"source": each} for each in ("a.csv", {"uri": CSV["uri"]}, {**CSV, "format": "xls"})]
CHANGES += [{"source": {**CSV, "uri": uri}} for uri in ("a.csv", "file://a.csv", "s3://a/b", "ftp://a/b", "https://")]
CHANGES += [{"source": {**CSV, "options": each}} for each in (None, {"delimiter": ";"}, {"sheet": 1}, "a")]
CHANGES += [{"gold": each} for each in ([], None, [{"name": "b"}], [{"name": "b"}] * 2, [{"sql": "SELECT 1"}], ["b"])]
RULES = [{"rule": "not_null", "columns": ["a"]}, {"rule": "not_null"}, {"rule": "notnull"}, "unique"]
RULES += [{"rule": "row_count", "min": 1, "severity": each} for each in ("warn", "warning")]
CHANGES += [{"silver": None}, *({"silver": {"rules": [rule]}} for rule in RULES)]
CHANGED = [[{"name": "a", "source": CSV, **each}] for each in CHANGES]
SAMPLES = yaml.safe_load((SOURCE / "pipeline/sources.example.yml").read_text())["tables"]


@pytest.fixture(scope="module")
def programs():
    """Their packages have common names, and leave with the tests."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "dont_write_bytecode", True)
        for folder in ("api", "pipeline"):
            patch.syspath_prepend(SOURCE / folder)
        before = set(sys.modules)
        names = ("app.settings", "pipeline.settings", "pipeline.config", "pipeline.errors")
        yield {name: importlib.import_module(name) for name in names}
        for name in set(sys.modules) - before:
            if name.partition(".")[0] in ("app", "pipeline", "common"):
                # DuckDB complains at exit of a module that still refers to it.
                vars(sys.modules.pop(name)).clear()


def we_accept(preset, name, value):
    findings, option = Findings(), role_options(str(REPOSITORY / "roles" / preset)).get(name)
    rule_named(preset)(findings, preset, None, ["node1"], {"node1": {name: value}})
    return "PRESET_SETTING" not in findings.codes() and not (option and list(option.refused(value)))


def is_taken(programs, read, given):
    try:
        read(given)
    except (programs["app.settings"].SettingsError, programs["pipeline.errors"].ConfigError):
        return False
    return True


@pytest.mark.parametrize(("preset", "name"), SETTINGS)
def test_a_setting(programs, preset, name):
    variable, values = SETTINGS[preset, name]
    load = programs["app.settings" if preset == "api" else "pipeline.settings"].Settings.load
    environment, verdicts = {**NEEDED, "API_USERS": json.dumps({"ana": {"password_hash": HASH}})}, []
    for value in values:
        text = ",".join(value) if isinstance(value, list) else json.dumps(value) if isinstance(value, dict) else value
        verdicts.append(is_taken(programs, load, {**environment, variable: str(text)}))
        assert we_accept(preset, name, value) == verdicts[-1], value
    assert set(verdicts) == {True, False}


@pytest.mark.parametrize("tables", [SAMPLES, SAMPLES * 2, *CHANGED])
def test_the_tables(programs, tables):
    is_parsed = is_taken(programs, programs["pipeline.config"].parse, {"tables": tables})
    assert we_accept("worker", "worker_tables", tables) == is_parsed


def test_both_know_the_same_options_and_rules(programs):
    config = programs["pipeline.config"]
    assert {name: tuple(options) for name, options in config.OPTIONS.items()} == worker.OPTIONS
    assert config.RULES == worker.RULES


@pytest.mark.parametrize("name", ["weather", "a_1", "Weather", "\u201cweather\u201d", "weather\u200b", "a-b", "a*"])
def test_a_public_table_has_a_name_that_a_table_can_have(programs, name):
    table = {"name": name, "source": CSV}
    is_parsed = is_taken(programs, programs["pipeline.config"].parse, {"tables": [table]})
    assert we_accept("api", "api_public_tables", [name, "*"]) == is_parsed
