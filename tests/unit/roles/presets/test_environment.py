# SPDX-License-Identifier: GPL-3.0-or-later
"""What the presets take from the settings of the platform and of its services."""

import pytest
from owner_system import prod

CHANNELS = {
    "smtp_host": "smtp.example.org",
    "smtp_port": "465",
    "smtp_security": "tls",
    "smtp_username": "pipeline",
    "smtp_password": "smtp-password",
    "email_from": "from@example.org",
    "webhook_url": "https://hook.example.org/x",
}
SETTINGS = {
    **{f"platform_alert_{name}": value for name, value in CHANNELS.items()},
    "platform_alert_email_to": ["a@example.org", "b@example.org"],
    "platform_job_timeout": 600,
    "platform_job_retries": 5,
}


@pytest.fixture(scope="module")
def plain(tmp_path_factory):
    return prod(tmp_path_factory.mktemp("plain"), platform_observability=False)


@pytest.fixture(scope="module")
def configured(tmp_path_factory):
    return prod(tmp_path_factory.mktemp("configured"), **SETTINGS)


def starting(prefix, environment):
    return {name: value for name, value in environment.items() if name.startswith(prefix) and value}


@pytest.mark.parametrize("name", ["api", "scheduler", "worker"])
def test_all_that_ask_for_a_run_agree_on_its_limits(configured, name):
    found = configured.environment(name)
    assert (found["PIPELINE_JOB_TIMEOUT"], found["PIPELINE_RETRIES"]) == ("600", "5")


@pytest.mark.parametrize("name", ["scheduler", "worker"])
def test_both_that_can_fail_know_whom_to_notify(plain, configured, name):
    """The scheduler reports runs that were missed, and a worker those that failed."""
    expected = {f"ALERT_{key.upper()}": value for key, value in CHANNELS.items()}
    expected.update(ALERT_PLATFORM="novacorrente-prod", ALERT_EMAIL_TO="a@example.org,b@example.org")
    assert starting("ALERT_", configured.environment(name)) == expected
    compose = configured.files(name)["release/compose.yml"]
    assert CHANNELS["smtp_password"] not in compose and CHANNELS["webhook_url"] not in compose
    assert not {"ALERT_SMTP_HOST", "ALERT_WEBHOOK_URL"} & set(starting("ALERT_", plain.environment(name)))


def test_the_api_trusts_the_edge_and_its_own_proxy(plain):
    """Otherwise all clients would be one to the limit of logins."""
    assert plain.environment("api")["FORWARDED_ALLOW_IPS"] == "192.0.2.11,192.0.2.12,198.19.0.0/17"


def test_the_api_knows_the_databases_that_there_are(plain, tmp_path):
    found, members = plain.environment("api"), [f"192.0.2.{number}" for number in (11, 12, 13)]
    assert found["MONGODB_URI"] == f"mongodb://{','.join(f'{each}:27017' for each in members)}/?replicaSet=platform"
    assert found["NEO4J_URIS"] == ",".join(f"bolt+s://{each}:7687" for each in members)
    without = prod(tmp_path, api_mongodb_members=[], api_neo4j_members=[]).environment("api")
    assert starting(("MONGODB_", "NEO4J_"), without) == {}


def test_nothing_is_traced_without_the_switch(plain):
    assert starting("OTEL", plain.environment("api")) == {}


@pytest.mark.parametrize(
    ("endpoint", "expected"),
    [("", ""), *((f"https://a.test/otlp{path}", "https://a.test/otlp") for path in ("", "/v1/traces", "/v1/traces/"))],
)
def test_they_get_the_variables_of_opentelemetry(tmp_path, endpoint, expected):
    given = {"platform_traces_endpoint": endpoint, "platform_traces_ratio": "0.5", "platform_name": "a,b $c"}
    system = prod(tmp_path, platform_traces=True, **given)
    for name in ("api", "worker", "scheduler"):
        found = system.environment(name)
        assert (found["OTEL_SERVICE_NAME"], found["OTEL_TRACES_SAMPLER_ARG"]) == (name, "0.5")
        assert found["OTEL_TRACES_EXPORTER"] == ("otlp" if endpoint else "console")
        assert found.get("OTEL_EXPORTER_OTLP_ENDPOINT", "") == expected
        assert found["OTEL_RESOURCE_ATTRIBUTES"].startswith("service.namespace=a%2Cb%20%24c,")
