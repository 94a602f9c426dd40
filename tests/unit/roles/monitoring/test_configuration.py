# SPDX-License-Identifier: GPL-3.0-or-later
"""The switches, what follows from them, and input that is refused."""

from __future__ import annotations

import json
import re
import types

import pytest
import yaml
from log_stores import IMAGES
from monitoring_hosts import RELEASED_OF_REDIS, Site
from templates import REPOSITORY, evaluate, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import inventory as apps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import certificates, firewall
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import dashboards, silences
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import measured_canary
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.prometheus import problems

GROUPS = {"prometheus": ["ops1", "ops2"], "edge": ["app1"], "api": ["app1"], "mongodb": ["data1", "data2"], "neo4j": ["data1"]}
GROUPS |= {"redis": ["data1"], "minio": ["data1"]}
ANA = {"name": "ana", "webhook": "https://example.org/secret"}
VALID = {"prometheus_oncall_people": [ANA], "prometheus_oncall_start": "2026-01-05", "prometheus_oncall_time_zone": "UTC"}


def opened(site, host):
    catalog, groups = site.value("platform", "{{ __platform_catalog }}", host), site.inventory[0]
    rules = firewall.host_rules(firewall.Network(catalog, groups, str, lambda host: ()), host, {})
    leaves = certificates.host_leaves(catalog, certificates.certificate_table(catalog, "d", "", {}), groups, host, "127.0.0.1", "d")
    return {port for rule in rules for port in rule["ports"]}, {name: leaf["usages"] for name, leaf in leaves.items()}


def test_nothing_is_on_without_a_switch(tmp_path):
    site = Site(tmp_path, GROUPS, platform_observability=False)
    assert not any(site.value("prometheus", "{{ __prometheus_on }}", "ops1").values())
    assert opened(site, "ops1") == ({9093, 9094, 9110}, {"prometheus": ["serverAuth", "clientAuth"], "exporter": ["serverAuth"]})
    assert "/etc/systemd/system/platform-watch-healer.service" in site.value("prometheus", "{{ __prometheus_off_files }}", "app1")


def test_one_variable_turns_all_parts_on(tmp_path):
    site = Site(tmp_path, GROUPS, platform_observability="yes", platform_images=IMAGES)
    assert all(site.value("prometheus", "{{ __prometheus_on }}", "ops1").values())
    assert site.value("prometheus", "{{ __prometheus_off_units }}", "ops1") == ["platform-watch-grafana.service"]
    ports, usages = opened(site, "ops1")
    assert ports == {2514, 4318, 9093, 9094, 9096, 9110, 9111}
    assert (usages["prometheus"], usages["shipper"]) == (["serverAuth", "clientAuth"], ["clientAuth"])
    assert "Watchdog" not in render("prometheus", "etc/prometheus/platform/rules/observability.yml", "files", platform_observability=True)


def test_a_part_can_be_turned_off_again(tmp_path):
    site = Site(tmp_path, GROUPS, platform_observability=True, platform_self_healing=False, platform_images=IMAGES)
    assert site.value("prometheus", "{{ __prometheus_off_units }}", "ops1")[1:] == ["platform-watch-healer.service"]


def test_a_healer_knows_its_tiers_and_what_they_use(tmp_path):
    site = Site(tmp_path, GROUPS, platform_self_healing=True, healing_excluded=["edge"])
    tiers = site.value("healing", "{{ __healing_tiers }}", "app1")
    assert {name: (tier["voters"], tier["heals"]) for name, tier in tiers.items()} == {
        "api": ([], True),
        "edge": ([], False),
        "minio": (["data1"], True),
        "mongodb": (["data1", "data2"], True),
        "redis": (["data1"], True),
        "neo4j": (["data1"], True),
    }
    with pytest.raises(Exception, match="healing_excluded names egde. Accepted are"):
        site.value("healing", "{{ __healing_tiers }}", "app1", healing_excluded=["egde"])


def test_an_objective_must_name_an_application():
    with pytest.raises(Exception, match="prometheus_uptime_objectives names shop. Accepted are applications with routes: api"):
        evaluate("prometheus", "{{ __prometheus_uptime }}", platform_uptime=True, prometheus_uptime_objectives={"shop": 99})


@pytest.mark.parametrize(("on", "expected"), [(False, {}), (True, {"OTEL_SERVICE_NAME": "app", "OTEL_TRACES_EXPORTER": "none"})])
def test_an_applications_own_variables_win(tmp_path, monkeypatch, on, expected):
    monkeypatch.setattr(apps.image, "resolve", lambda reference, *_access: apps.image.ImageConfig(reference, command=["run"]))
    shop = {"image": "shop:1", "hosts": "web", "env": {"OTEL_PROPAGATORS": "b3"}, "secrets": {"OTEL_LOGS_EXPORTER": "otlp"}}
    site = Site(tmp_path, {"web": ["app1"]}, platform_traces=on, platform_apps={"shop": shop})
    # In a run, `tier` is the application's name. Here it is the role's.
    text = "{{ lookup('novacorrente.platform._app', 'shop', part='release').files['release/compose.yml'] }}"
    given = yaml.safe_load(site.value("app", text, "app1"))["services"]["app"]["environment"]
    given = {name: value for name, value in given.items() if re.fullmatch(r"OTEL_(SERVICE_NAME|PROPAGATORS|(TRACES|LOGS)_EXPORTER)", name)}
    assert given == {"OTEL_PROPAGATORS": "b3", **expected}


@pytest.mark.parametrize(("key", "name"), [("env", "ENDPOINT"), ("secrets", "TRACES_ENDPOINT")])
def test_an_application_with_its_own_endpoint_exports_traces(tmp_path, monkeypatch, key, name):
    monkeypatch.setattr(apps.image, "resolve", lambda image, *_access: apps.image.ImageConfig(image, command=["run"]))
    shop = {"image": "shop:1", "hosts": "web", key: {f"OTEL_EXPORTER_OTLP_{name}": "https://a.test"}}
    site = Site(tmp_path, {"web": ["app1"]}, platform_traces=True, platform_apps={"shop": shop})
    text = "{{ lookup('novacorrente.platform._app', 'shop', part='release').files['release/compose.yml'] }}"
    given = yaml.safe_load(site.value("app", text, "app1"))["services"]["app"]["environment"]
    assert given["OTEL_TRACES_EXPORTER"] == "otlp"


@pytest.mark.parametrize(
    ("changes", "variable"),
    [
        ({"prometheus_oncall_people": [ANA, ANA]}, "prometheus_oncall_people[1].name"),
        ({"prometheus_channels": [{**ANA, "name": "a b"}]}, "prometheus_channels[0].name"),
        ({"prometheus_channels": [{"name": "a"}]}, "prometheus_channels[0]"),
        ({"prometheus_channels": [{"name": "a", "ntfy": "ntfy.sh/secret"}]}, "prometheus_channels[0].ntfy"),
        ({"prometheus_channels": [{"name": "a", "chat": "https://a/secret\n"}]}, "prometheus_channels[0].chat"),
        ({"prometheus_channels": [{"name": "a", "pagerduty": "{{ secret }}"}]}, "prometheus_channels[0].pagerduty"),
        ({"prometheus_channels": [{"name": "a", "email": ["a@b.c"]}]}, "platform_alert_smtp_host"),
        ({"prometheus_channels": [{"name": "a", "email": ["{{ .X }}@b.c"]}], "platform_alert_smtp_host": "mail"}, "prometheus_channels[0].email"),
        ({"prometheus_heartbeat_url": "secret"}, "prometheus_heartbeat_url"),
        ({"prometheus_oncall_start": "05/01/2026"}, "prometheus_oncall_start"),
        ({"prometheus_oncall_overrides": [{"person": "bea", "from": "2026-01-01", "until": "2026-01-02"}]}, "prometheus_oncall_overrides[0].person"),
        ({"prometheus_oncall_overrides": [{"person": "ana", "from": "2026-01-02", "until": "2026-01-02"}]}, "prometheus_oncall_overrides[0].until"),
        ({"prometheus_oncall_escalation_minutes": [15, 15]}, "prometheus_oncall_escalation_minutes"),
        ({"prometheus_uptime_objectives": {"api": "99.5%"}}, "prometheus_uptime_objectives.api"),
    ],
)
def test_bad_input_is_named_and_no_secret_is_shown(changes, variable):
    (problem,) = problems({**VALID, **changes})
    assert problem.variable == variable and "secret" not in problem.value.removeprefix("<secret")


def test_dashboards_have_the_panels_that_the_platform_has_data_for(tmp_path):
    site = Site(tmp_path, GROUPS, platform_dashboards=True, platform_observability=False)
    files = site.value("prometheus", "{{ __prometheus_dashboard_files }}", "ops1")
    assert [name.rpartition("/")[2] for name in files] == ["applications.json", "hosts.json", "overview.json", "tier-api.json"]
    board = json.loads(
        site.value("prometheus", "{{ __prometheus_dashboard_files }}", "ops1", platform_service_metrics=True)[
            "var/lib/platform-reports/dashboards/tier-neo4j.json"
        ]
    )
    assert [panel["targets"][0]["legendFormat"] for panel in board["panels"]] == ["{{member}}"] * 5
    assert len({(panel["gridPos"]["x"], panel["gridPos"]["y"]) for panel in board["panels"]}) == 5


def test_a_dashboard_opens_with_the_provisioned_data_source_and_its_links_keep_the_choice():
    given = {"prometheus_password": "password", "platform_ca_certificate": "certificate"}
    provisioned = render("prometheus", "etc/grafana/provisioning/datasources/platform.yml", "grafana", **given)
    (source,) = yaml.safe_load(provisioned)["datasources"]
    board = dashboards.dashboard_of("hosts", {"title": "Hosts", "panels": []})
    assert board["templating"]["list"][0]["current"] == {"text": source["name"], "value": source["uid"]}
    assert board["links"][0]["includeVars"]


def test_every_metric_of_our_own_in_a_panel_or_a_rule_has_a_source():
    def text(*patterns):
        return "".join(path.read_text(encoding="utf-8") for pattern in patterns for path in REPOSITORY.glob(pattern))

    sources = text("programs/**/*.py", "examples/pipeline/source/*/*/metrics.py", "examples/pipeline/source/api/app/applier.py")
    sources += "".join(f'"redis_{name}"' for name in RELEASED_OF_REDIS.split())
    boards = [
        dashboards.read(str(path), ()) for pattern in ("roles/*/meta/dashboard.yml", "roles/*/files/dashboards/*.yml") for path in REPOSITORY.glob(pattern)
    ]
    for name in ("api", "worker"):
        boards.append(yaml.safe_load(text(f"roles/{name}/vars/main.yml"))[f"__{name}_entry"]["dashboard"])
    extras = [extra for path in REPOSITORY.glob("roles/*/meta/tier.yml") for extra in yaml.safe_load(path.read_text(encoding="utf-8")).get("extras", ())]
    queries = [panel["query"] for board in boards for panel in board["panels"]] + [rule["expr"] for extra in extras for rule in extra.get("alerts", ())]
    names = set(re.findall(r"\b(?:api|applier|backup|mongodb|neo4j|pipeline|platform|redis|restore)_\w+", " ".join(queries)))
    assert len(names) > 40 and [name for name in names if '"' + re.sub("_(total|bucket|sum|count)$", "", name) not in sources] == []


def test_a_dashboard_with_an_unknown_key_is_refused(tmp_path):
    (tmp_path / "dashboard.yml").write_text("{title: Mine, panels: [{title: Up, qeury: up}]}")
    with pytest.raises(ValueError, match="dashboard.yml is no dashboard. Accepted are"):
        dashboards.read(str(tmp_path / "dashboard.yml"), ())


@pytest.mark.parametrize(("hosts", "asks"), [(["a"], False), (["a", "b"], False), (["a", "b", "c"], True)])
def test_only_a_platform_with_three_lock_hosts_asks_before_docker_starts(tmp_path, hosts, asks):
    site = Site(tmp_path, {"prometheus": hosts[:1], "redis": hosts}, platform_self_healing=True)
    units = REPOSITORY / "roles/healing/templates/files/etc/systemd/system"
    addition = site.value("healing", (units / "docker.service.d/62-platform-missed.conf.j2").read_text(), "a")
    healer = site.value("healing", (units / "platform-watch-healer.service.j2").read_text(), "a")
    assert ("before-docker" in str(addition), "After=docker.service" not in healer) == (asks, asks)


@pytest.mark.parametrize(("off", "left"), [([], [1, 2]), (["ops1"], [2]), (["ops2"], [1]), (["app1"], [1, 2])])
def test_a_run_leaves_out_the_monitoring_host_that_is_off(tmp_path, monkeypatch, off, left):
    site = Site(tmp_path, GROUPS)
    monkeypatch.setattr(hosts_off, "names", lambda: off)
    names = ("groups", "platform_alertmanager_urls", "__platform_prometheus", "platform_prometheus_url")
    variables = {name: site.value("platform", f"{{{{ {name} }}}}", "app1") for name in names}
    assert silences.alertmanagers_on(variables, off) == [f"https://127.0.0.{number}:9093" for number in left]
    context = types.SimpleNamespace(variables=variables, run=types.SimpleNamespace(off=off))
    assert measured_canary.prometheus_of(context) == f"https://127.0.0.{left[0]}:9090"
    variables["platform_prometheus_url"] = "https://own"
    assert measured_canary.prometheus_of(context) == "https://own"
