# SPDX-License-Identifier: GPL-3.0-or-later
"""What inventories/prod is after the commands of inventories/README.md, with nothing edited but its placeholders."""

import base64
import json
import re
import shlex
import subprocess

import duckdb
import pytest

from harness import demo, lab_hosts, leaks, load, observed, port_scan, rollouts, scenario, stores, support

pytestmark = pytest.mark.first_deployment

SOURCE = """
SELECT strptime(date, '%Y/%m/%d')::DATE::VARCHAR AS day, precipitation, temp_max, temp_min, wind, weather
FROM read_csv('{path}', types={{'date': 'VARCHAR'}}) ORDER BY day
"""
COLUMNS = ("date", "precipitation_mm", "temp_max_c", "temp_min_c", "wind_ms", "weather")
# The modules that a run with nothing to do may execute on each host.
MODULE_BUDGET = 25


def headers_of(path, headers=None):
    return {name.lower(): value for name, value in support.fetch(path, headers)[1].items()}


def test_gold_has_what_duckdb_reads_from_the_source_file():
    token, served = load.token(), []
    names = {table["name"] for table in load.ask(token, "GET", "/api/v1/tables")[1]["tables"]}
    assert names == {"weather", "weather_monthly", "electricity", "employment"}
    for offset in (0, 1000):
        served += load.ask(token, "GET", f"/api/v1/tables/weather?limit=1000&order_by=date&offset={offset}")[1]["rows"]
    expected = duckdb.sql(SOURCE.format(path=support.REPO / "examples/pipeline/tables/seattle-weather.csv")).fetchall()
    assert [tuple(row[name] for name in COLUMNS) for row in served] == expected and len(expected) == 1461
    assert support.fetch("/api/v1/tables/weather?limit=1")[0] == 401


def test_a_repeated_query_is_answered_from_the_cache():
    asked = "/api/v1/tables/weather?limit=7", {"Authorization": f"Bearer {load.token()}"}
    assert support.fetch(*asked)[0] == 200
    assert headers_of(*asked)["x-cache"].lower() == "hit"


def test_the_edge_has_tls_headers_and_the_waf():
    name = support.domain()
    curl = ["curl", "--silent", "--noproxy", "*", "--resolve", f"{name}:443:{support.vip()}", f"https://{name}/"]
    codes = [
        subprocess.run(curl + more, capture_output=True).returncode for more in (["--cacert", support.ca_file()], [])
    ]
    assert codes == [0, 60]
    assert {"strict-transport-security", "content-security-policy", "x-content-type-options"} <= headers_of("/").keys()
    code, _headers, body = support.fetch("/api/v1/tables?q=%3Cscript%3Ealert(1)%3C/script%3E")
    assert (code, b"web application firewall" in body) == (403, True)


def test_an_outsider_finds_only_the_public_ports():
    ports = {support.address(host): sorted(port_scan.listening(host)) for host in support.hosts()}
    everything = sorted({port for row in ports.values() for port in row})
    with lab_hosts.outsider() as outsider:
        found = port_scan.scan(outsider, {**ports, support.vip(): everything})
    assert {27017, 9000, 7687, 6379} <= set(everything)
    assert found == {(support.vip(), 80), (support.vip(), 443), *((each, 22) for each in [*ports, support.vip()])}


def test_no_secret_is_in_the_engine_the_logs_or_an_open_file():
    name, value = next(iter(support.secrets().items()))
    planted = {"query": f"/?token={value}", "login": base64.b64encode(f"a:{value}".encode()).decode()}
    assert leaks.search(planted) == {"query": [name], "login": [name]}
    texts = {"the first run": (support.OUTPUT / "owner.log").read_text()}
    for host in support.hosts():
        logs = "docker ps -aq | xargs -r -n1 docker logs 2>&1; journalctl --no-pager -o cat"
        texts[host] = json.dumps(support.containers(host)) + support.ssh(host, logs, timeout=120)
    assert leaks.search(texts) == {}
    # An application may run as any user. It gets secrets by its group, and files from a folder that only root enters.
    of_apps = "-path '*/secrets/shared/*' -gid 10100 -perm 440 -o -path '*/secrets/mounted' -uid 0 -perm 700 -prune"
    exposed = r"\( -path '*/secrets/*' -o -name '*.key' \) -type f -perm /077"
    found = support.on_all_hosts(f"find /srv/platform {of_apps} -o {exposed} -print 2>/dev/null || true")
    assert set(found.values()) == {""}


def test_a_second_run_changes_nothing_and_executes_few_modules():
    files = [support.INVENTORY / "group_vars/all" / name for name in ("vault.yml", "images.lock.yml")]
    before = support.started_at(), [file.read_bytes() for file in files]
    cursors = support.on_all_hosts("journalctl --lines=0 --show-cursor --quiet")
    assert demo.typed(demo.DEPLOY).changed() == {}
    assert (support.started_at(), [file.read_bytes() for file in files]) == before
    for host, cursor in cursors.items():
        since = f"journalctl --output=cat --after-cursor={shlex.quote(cursor.split()[-1])}"
        assert 0 < support.ssh(host, since).count("Invoked with") <= MODULE_BUDGET, host


def test_status_has_every_member_and_each_cluster_can_spare_one(tmp_path):
    demo.typed("corrente backups --now")
    demo.typed(f"ansible-playbook playbooks/status.yml -i inventories/prod -e status_file={tmp_path}/status.json")
    report = json.loads((tmp_path / "status.json").read_text())
    assert {"edge", "minio", "redis", "mongodb", "neo4j", *rollouts.PRESETS} == set(report["tiers"])
    assert all(member["release"] and member["version"] for member in report["members"])
    assert all(bool(member["last_backup"]) == (member["tier"] in stores.backed_up()) for member in report["members"])
    roles = sorted(member["role"] for member in report["members"] if member["tier"] == "mongodb")
    assert roles == ["primary", "secondary", "secondary"]
    assert all(gate["margin"] >= 1 for tier in ("minio", "mongodb", "redis") for gate in report["tiers"][tier].values())


def test_the_servers_are_measured_and_the_entry_page_shows_requests():
    def shows_a_rate():
        support.fetch("/health")
        page = observed.read("/consoles/index.html", port=9096)
        return any(map(float, re.findall(r'data-name="Requests">\s*([0-9.]+)/s', page)))

    for metric in ("mongodb_primary_known", "redis_master", "nginx_connections_active"):
        support.wait_for(metric, lambda metric=metric: any(observed.query(metric)), 90, 3)
    support.wait_for("a rate on the entry page", shows_a_rate, 90, 1)


def test_the_hosts_pass_the_checks_of_the_molecule_scenarios():
    """Some connect to the databases, so the controller is let through the firewall meanwhile."""
    chain, rule = "inet platform input", f"ip saddr {lab_hosts.CONTROLLER} accept"
    support.on_all_hosts(f"nft insert rule {chain} {rule}")
    try:
        scenario.verify(*(f"{name}/tests" for name in scenario.names()))
    finally:
        handles = f"nft -a list chain {chain} | sed -n 's/^\\s*{rule} # handle //p'"
        support.on_all_hosts(f"{handles} | xargs -rn1 nft delete rule {chain} handle")
