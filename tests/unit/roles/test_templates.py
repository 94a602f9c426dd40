# SPDX-License-Identifier: GPL-3.0-or-later
"""Templates of roles, rendered with the example inventory as a run would render them."""

from __future__ import annotations

import hashlib
import json
import pathlib
import shutil
import subprocess
import typing as t

import pytest
import yaml
from templates import LOADER, REPOSITORY, argument, evaluate, inventory, render, thirteen_hosts

from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import only_renewed


def host_task(name):
    files = [str(REPOSITORY / f"roles/host/tasks/{file}.yml") for file in ("sources", "main")]
    tasks = [task for file in files for task in LOADER.load_from_file(file, trusted_as_template=True)]
    return next(dict(task) for task in tasks if task["name"] == name)


def test_what_tells_why_a_member_failed_lies_with_the_reports_of_the_probe() -> None:
    """In AWX only a path that the inventory names outlives the job."""
    told = [evaluate("rollout", "{{ rollout_reports }}", rollout={"run": "7"}, inventory_dir="/i", **given) for given in ({}, {"probe_reports": "/srv/7"})]
    assert told == ["/i/.platform/reports/7", "/srv/7"]


@pytest.mark.parametrize(("role", "path"), [("app", "config/ca.crt"), ("minio", "compose.yml")])
def test_another_authority_is_another_release_and_another_order_of_them_is_not(role: str, path: str) -> None:
    """The second phase of a CA's replacement would restart all of MinIO for nothing."""
    old, new = (f"-----BEGIN CERTIFICATE-----\n{name}\n-----END CERTIFICATE-----" for name in ("old", "new"))
    alone, trust, leaves = (render(role, path, platform_ca_certificate=text) for text in (old, f"{old}\n{new}", f"{new}\n{old}"))
    assert alone != trust == leaves


@pytest.mark.parametrize(("role", "name"), [("minio", "platform_ca_certificate"), ("neo4j", "platform_leaf_certificate")])
def test_a_release_with_another_certificate_is_known_as_that(role: str, name: str) -> None:
    """A renewal may restart such a member, and is no release to go back from. The certificates themselves are live files: an older release has no old ones."""
    own = {"groups": inventory()[0], "platform_leaf_certificate": "a leaf"}
    texts = [render(role, "compose.yml", **{**own, name: f"-----BEGIN CERTIFICATE-----\n{each}\n-----END CERTIFICATE-----"}) for each in ("old", "new")]
    assert only_renewed(describe("compose.yml", *(text.encode() for text in texts)))
    assert list((REPOSITORY / "roles" / role / "templates" / "release").rglob("*.crt.j2")) == []


def test_another_order_of_the_nodes_of_minio_is_known_as_that() -> None:
    """As AWX gives the hosts of a group. A plan refuses it, unless the inventory names the order itself."""
    groups = inventory()[0]
    sorted_otherwise = {**groups, "minio": groups["minio"][::-1]}
    now, then = (render("minio", "compose.yml", groups=each).encode() for each in (groups, sorted_otherwise))
    refused = yaml.safe_load((REPOSITORY / "roles/minio/meta/tier.yml").read_bytes())["update"]["refused"][0]
    assert list(map(str, describe("compose.yml", now, then))) == [f"compose.yml: {refused['difference']}"]
    named = evaluate("minio", "{{ minio_members }}", groups=groups)
    assert render("minio", "compose.yml", groups=sorted_otherwise, minio_members=named).encode() == now


@pytest.mark.parametrize(
    ("buckets", "probed"),
    [
        ([{"name": "bronze", "locked_days": 0}, {"name": "gold"}], "bronze"),
        ([{"name": "gold", "locked_days": 30}, {"name": "probe"}], "probe"),
        ([{"name": "gold", "locked_days": 30}], ""),
    ],
)
def test_the_gate_of_minio_writes_where_it_can_remove_it_again(buckets: list[dict[str, t.Any]], probed: str) -> None:
    assert argument("minio", "gate", "probe_bucket", minio_buckets=buckets) == probed


@pytest.mark.parametrize("edition", ["community", "enterprise"])
def test_neo4j_writes_no_measurements_into_its_image(edition: str) -> None:
    """Community does not know the setting, and would not start with it."""
    conf = render("neo4j", "config/neo4j.conf", neo4j_edition=edition, groups=inventory()[0])
    assert ("server.metrics.csv.enabled=false" in conf.splitlines()) == (edition == "enterprise")


def hashes(text: str, user: str) -> list[str]:
    """The passwords' hashes that a user of an ACL file may log in with."""
    (line,) = (line.split() for line in text.splitlines() if line.startswith(f"user {user} "))
    return [word[1:] for word in line if word.startswith("#")]


@pytest.mark.parametrize(
    ("server", "user"),
    [
        *(("cache", user) for user in ("admin", "replication", "sentinel", "api")),
        *(("queue", user) for user in ("admin", "replication", "sentinel", "api", "pipeline")),
        *(("sentinel", user) for user in ("admin", "sentinel", "api", "pipeline")),
    ],
)
def test_a_user_of_redis_may_have_a_second_password_while_it_changes(server: str, user: str) -> None:
    own, other = (hashlib.sha256(text.encode()).hexdigest() for text in (f"{user}-password", "another-password"))
    path = f"secrets/{server}.acl"
    assert hashes(render("redis", path), user) == [own]
    changed = render("redis", path, redis_second_passwords={user: "another-password"})
    assert hashes(changed, user) == [own, other]
    assert "another-password" not in changed
    assert changed.replace(f" #{other}", "") == render("redis", path)


def test_a_certificate_and_its_key_are_written_by_the_same_task() -> None:
    """A service whose run was killed between the two would have a key that does not fit."""
    trees = [path for path in (REPOSITORY / "roles").glob("*/templates/*") if path.name not in ("live", "release")]
    keys = [path for tree in trees for path in tree.rglob("tls.key.j2")]
    assert len(keys) >= 3 and [str(path) for path in keys if not path.with_name("tls.crt.j2").exists()] == []


def measured(name: str, **changes: t.Any) -> str:
    tree = "private" if name == "web.yml" else "files"
    return render("prometheus", f"etc/prometheus/platform/{name}", tree, prometheus_password="prometheus-password", **changes)


def test_both_slots_of_the_api_and_all_edges_are_measured() -> None:
    jobs = {job["job_name"]: job for job in yaml.safe_load(measured("prometheus.yml"))["scrape_configs"]}
    assert sorted(jobs) == ["alertmanager", "api", "haproxy", "hosts", "members", "platform-uptime", "prometheus"]
    targets = {item["labels"]["instance"]: (item["targets"], item["labels"]["member"]) for item in jobs["api"]["static_configs"]}
    assert sorted(targets) == ["node1-a", "node1-b", "node2-a", "node2-b"]
    assert targets["node2-b"] == (["192.0.2.12:8002"], "node2")
    assert [item["targets"] for item in jobs["haproxy"]["static_configs"]] == [["192.0.2.11:8404"], ["192.0.2.12:8404"]]
    asked = {(item["labels"]["tier"], item["targets"][0]) for item in jobs["members"]["static_configs"]}
    assert {("edge", "192.0.2.11:443"), ("redis", "192.0.2.11:6379"), ("redis", "192.0.2.11:6380"), ("mongodb", "192.0.2.13:27017")} <= asked
    assert ("exporter", "192.0.2.13:9110") in asked and len(jobs["hosts"]["static_configs"]) == len(inventory()[1])
    # A host without a port of a tier, too.
    spread = yaml.safe_load(measured("prometheus.yml", of=thirteen_hosts()))["scrape_configs"]
    (members,) = (job["static_configs"] for job in spread if job["job_name"] == "members")
    assert ["192.0.2.24:9110"] in [item["targets"] for item in members]
    alone = {name: hosts for name, hosts in inventory()[0].items() if name not in ("api", "frontend", "backup", "edge")}
    found = yaml.safe_load(render("prometheus", "etc/prometheus/platform/prometheus.yml", "files", groups=alone))
    assert [job["job_name"] for job in found["scrape_configs"]] == ["prometheus", "alertmanager", "members", "hosts"]


def test_each_prometheus_has_an_alertmanager_that_is_told_of_silences() -> None:
    groups = {**inventory()[0], "prometheus": ["node1", "node2"]}
    urls = evaluate("platform", "{{ platform_alertmanager_urls }}", groups=groups)
    assert urls == ["https://192.0.2.11:9093", "https://192.0.2.12:9093"]
    assert evaluate("platform", "{{ platform_prometheus_url }}", groups=groups) == "https://192.0.2.11:9090"
    assert evaluate("platform", "{{ [platform_alertmanager_urls, platform_prometheus_url] }}", groups=without("prometheus")) == [[], ""]


@pytest.mark.skipif(shutil.which("promtool") is None, reason="needs promtool (Debian: prometheus)")
def test_prometheus_accepts_its_configuration(tmp_path: pathlib.Path) -> None:
    here = {"__prometheus_settings": str(tmp_path)}
    for name in ("prometheus.yml", "web.yml"):
        (tmp_path / name).write_text(measured(name, **here), encoding="utf-8")
    (tmp_path / "password").touch()
    make = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=ops1"]
    subprocess.run([*make, "-keyout", str(tmp_path / "tls.key"), "-out", str(tmp_path / "tls.crt")], check=True, capture_output=True)
    shutil.copy(tmp_path / "tls.crt", tmp_path / "ca.crt")
    assert "prometheus-password" not in (tmp_path / "web.yml").read_text(encoding="utf-8")
    done = subprocess.run(["promtool", "check", "config", str(tmp_path / "prometheus.yml")], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    done = subprocess.run(["promtool", "check", "web-config", str(tmp_path / "web.yml")], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def without(*names: str) -> dict[str, list[str]]:
    """The groups of an inventory that lacks some."""
    return {name: hosts for name, hosts in inventory()[0].items() if name not in names}


def test_a_platform_without_backups_has_no_user_for_them() -> None:
    for server in ("queue", "sentinel"):
        assert "user backup on" in render("redis", f"secrets/{server}.acl", groups=inventory()[0])
        assert "backup" not in render("redis", f"secrets/{server}.acl", groups=without("backup"), backup_redis_password=None)


def settings(groups: dict[str, list[str]], **changes: t.Any) -> dict[str, t.Any]:
    return dict(json.loads(render("backup", "etc/platform-backup/settings.json", "files", groups=groups, **changes)))


def test_a_backup_knows_the_systems_that_there_are() -> None:
    found = settings(inventory()[0])
    assert found["repositories"] == ["rest:https://192.0.2.13:8440/backup", "rest:https://192.0.2.12:8440/backup"]
    assert found["backup_hosts"] == found["repositories"]
    assert found["mongodb"]["members"] == ["192.0.2.11:27017", "192.0.2.12:27017", "192.0.2.13:27017"]
    assert found["minio"]["members"][0] == "192.0.2.11:9000"
    assert found["minio"]["buckets"] == ["bronze", "silver", "gold"]
    few = settings(without("mongodb", "neo4j"))
    assert {"mongodb", "neo4j"}.isdisjoint(few) and {"minio", "redis", "api"} <= set(few)


def test_a_backup_needs_no_example_application_and_takes_the_buckets_of_applications() -> None:
    groups = without("api", "frontend", "worker", "scheduler", "redis")
    apps = {"shop": {"image": "shop:1", "hosts": "edge", "uses": {"s3": {"buckets": ["gold", "uploads"]}}}, "web": {"image": "web:1", "hosts": "edge"}}
    found = settings(groups, platform_apps=apps, platform_ca_passphrase="of the CA", backup_buckets=["gold"], backup_redis_password=None)
    assert {"api", "redis"}.isdisjoint(found) and found["minio"]["buckets"] == ["gold", "uploads"]
    assert (found["neo4j"]["direct"], found["neo4j"]["agents"][0]) == (True, "192.0.2.11:6363")
    assert 'tier="neo4j"' in render("prometheus", RULES, "files", groups=groups)
    changes = {"groups": groups, "inventory_hostname": groups["backup"][0], "backup_schedules": {"neo4j": "*:0/10"}}
    assert "platform-backup@neo4j.timer" in evaluate("backup", "{{ __backup_timers }}", **changes)
    schedules = [text.rpartition("[Timer]")[2] for text in evaluate("backup", "{{ __backup_schedule_files }}", **changes).values()]
    assert schedules == [f"\nOnCalendar=*:0/{minutes}\n" for minutes in (15, 5, 10)]


def test_members_of_neo4j_enterprise_serve_backups_to_who_has_a_certificate() -> None:
    def conf(groups: dict[str, list[str]], edition: str) -> dict[str, str]:
        text = render("neo4j", "config/neo4j.conf", groups=groups, neo4j_edition=edition)
        return dict(line.split("=", 1) for line in text.splitlines() if "backup" in line and not line.startswith("#"))

    found = conf(inventory()[0], "enterprise")
    assert (found["server.backup.enabled"], found["server.backup.listen_address"]) == ("true", "192.0.2.11:6362")
    assert (found["dbms.ssl.policy.backup.enabled"], found["dbms.ssl.policy.backup.client_auth"]) == ("true", "REQUIRE")
    assert conf(without("backup"), "enterprise")["server.backup.enabled"] == "false"
    assert conf(inventory()[0], "community") == {}


def test_a_missing_backup_of_the_graph_is_told_of_with_enterprise_only(monkeypatch: pytest.MonkeyPatch) -> None:
    def known() -> tuple[bool, str]:
        return 'tier="neo4j"' in render("prometheus", RULES, "files", groups=inventory()[0]), settings(inventory()[0])["neo4j"]["license"]

    assert known() == (False, "no")
    for host in inventory()[0]["neo4j"]:
        monkeypatch.setitem(inventory()[1][host], "neo4j_edition", "enterprise")
        monkeypatch.setitem(inventory()[1][host], "neo4j_accept_license", True)
    assert known() == (True, "yes")
    assert settings(inventory()[0])["neo4j"]["members"] == ["192.0.2.11:6362", "192.0.2.12:6362", "192.0.2.13:6362"]


def test_backup_hosts_have_a_key_for_neo4j_only_if_it_is_backed_up() -> None:
    key = {"platform_leaf_key": "the-key", "groups": inventory()[0], "inventory_hostname": inventory()[0]["backup"][0]}
    path = "etc/platform-backup/neo4j/private.key"
    assert render("backup", path, "files", __backup_graph=True, **key).strip() == "the-key"
    assert "the-key" not in render("backup", path, "files", **key)
    assert "the-key" in render("backup", path, "files", __backup_graph=True, **{**key, "inventory_hostname": inventory()[0]["backup"][1]})


def test_what_is_said_of_keeping_backups_leaves_the_rest_as_it_was() -> None:
    assert settings(inventory()[0], backup_keep={"all_hours": 24})["keep"] == {"all_hours": 24, "in_s3": False}


RULES, PLATFORM_RULES = "etc/prometheus/platform/rules/backup.yml", "etc/prometheus/platform/rules/platform.yml"


@pytest.mark.skipif(shutil.which("promtool") is None, reason="needs promtool (Debian: prometheus)")
def test_without_backups_nobody_is_warned_of_them(tmp_path: pathlib.Path) -> None:
    (tmp_path / "rules.yml").write_text(render("prometheus", RULES, "files", groups=without("backup")), encoding="utf-8")
    done = subprocess.run(["promtool", "check", "rules", str(tmp_path / "rules.yml")], capture_output=True, text=True, check=False)
    assert done.returncode == 0 and "0 rules found" in done.stdout, done.stdout + done.stderr


@pytest.mark.parametrize("others", [[], ["node2", "node3"]], ids=["the last one", "one is listed first"])
def test_a_host_of_the_edge_is_added_or_removed_without_a_restart_of_the_others(others: list[str]) -> None:
    """All that differs is a live file. Without a peer in the release, keepalived would give the address up where a reload brings the first one."""
    groups, _hostvars = inventory()
    two, changed = ["node1", "node2"], [*others[1:], "node1", *others[:1]]
    now, then = ({"groups": {**groups, "edge": hosts}, "edge_vrrp_password": "vrrp-password"} for hosts in (two, changed))
    folder = REPOSITORY / "roles/edge/templates/release"
    release = [str(path.relative_to(folder).with_suffix("")) for path in sorted(folder.rglob("*.j2"))]
    assert {path: render("edge", path, **then) for path in release} == {path: render("edge", path, **now) for path in release}
    assert "unicast_peer {\n    192.0.2.14\n}" in render("edge", "keepalived/address.conf", "live", **now)
    peers = [[line.strip() for line in render("edge", "keepalived/peers.conf", "live", **changes).splitlines()[2:]] for changes in (now, then)]
    assert peers[0] == ["priority 254", "unicast_peer {", "192.0.2.12", "}"]
    assert peers[1] == (["priority 251", "unicast_peer {", "192.0.2.13", "192.0.2.12", "}"] if others else ["priority 254"])


def firewall(host: str, **changes: t.Any) -> str:
    """The rules of one of thirteen hosts, where the edge, the applications and the stores are apart."""
    of = thirteen_hosts()
    return render("host", "etc/nftables.d/platform.nft", "network", of=of, **{**of[1][host], **changes})


def test_each_host_has_an_exporter_with_a_certificate_for_prometheus_alone() -> None:
    of = thirteen_hosts()
    unmeasured = {name: hosts for name, hosts in of[0].items() if name != "prometheus"}

    def leaves(groups: dict[str, list[str]]) -> list[str]:
        found = evaluate("tls", "{{ __tls_certificates }}", of, groups=groups, inventory_hostname="app3")
        return [pathlib.Path(leaf["path"]).name for leaf in found]

    own = ["volume_backup.pem", "api.pem", "frontend.pem"]
    assert (leaves(of[0]), leaves(unmeasured)) == ([*own, "exporter.pem", "healer.pem", "shipper.pem"], own)
    assert "proto-dst { 9110 } ct original ip daddr 192.0.2.16 ip saddr @exporter_" in firewall("app3")
    assert "9110" not in firewall("app3", groups=unmeasured)
    unit = render("prometheus", "etc/systemd/system/platform-exporter.service", "exporter", platform_address="192.0.2.16")
    assert "--web.listen-address=192.0.2.16:9110" in unit
    (read,) = (word.partition("=")[2] for word in unit.split() if word.startswith("--collector.textfile.directory="))
    assert all(pathlib.Path(path).match(read) for path in (evaluate("backup", "{{ __backup_metrics }}"), "/var/lib/platform-exporter/metrics"))


def test_one_address_can_not_take_all_connections_of_the_edge() -> None:
    public = "ct original proto-dst { 80, 443 } ct original ip daddr 192.0.2.11"
    limited = firewall("edge1")
    assert f"{public} goto public" in limited and "add @connections { ip saddr ct count over 500 } drop" in limited
    assert "ct count over 1000 }" in firewall("edge1", edge_connections_per_client=200)
    unlimited = {"edge_unlimited_networks": ["198.51.100.1/32", "2001:db8::/32"], "edge_trusted_proxies": ["203.0.113.0/24"]}
    assert "elements = { 198.51.100.1/32, 203.0.113.0/24 }" in firewall("edge1", **unlimited)
    without_limit = firewall("edge1", host_firewall_connections_per_client=0)
    assert f"{public} accept" in without_limit
    assert all("ct count" not in text and "public" not in text for text in (without_limit, firewall("app1")))


def test_the_firewall_does_not_count_the_connections_of_cloudflare() -> None:
    assert "173.245.48.0/20" in firewall("edge1", edge_trusted_proxies=["cloudflare"]).partition("set unlimited")[2]


@pytest.mark.parametrize(
    ("settings", "is_on"),
    [
        ({}, True),
        ({"platform_host_ipv6": False}, False),
        ({"platform_host_ipv6": False, "edge_ipv6": True}, True),
        ({"edge_ipv6": False}, False),
        ({"edge_trusted_proxies": ["cloudflare"]}, True),
        ({"edge_load_balancer_networks": ["10.0.1.0/28"]}, False),
    ],
)
def test_the_edge_and_the_firewall_agree_on_ipv6(settings, is_on) -> None:
    settings = {"platform_host_ipv6": True, **settings}
    assert evaluate("edge", "{{ edge_ipv6 }}", **settings) is is_on
    assert ("nfproto ipv6 tcp dport { 80, 443 }" in firewall("edge1", **settings)) is is_on


def test_running_containers_reach_their_host_whatever_addresses_new_ones_get() -> None:
    for host, ports in (("data1", "27017 }"), ("edge1", "9000 } ct original ip daddr 192.0.2.11"), ("app1", "8001, 8002 }")):
        open_to = [line.partition("proto-dst { ")[2] for line in firewall(host).splitlines() if 'iifname "br-*"' in line and "proto-dst" in line]
        assert f'{ports} iifname "br-*" accept' in open_to
        assert firewall(host) == firewall(host, platform_container_networks="10.9.0.0/16")
    # They send their spans to the host of the traces, and reach nothing else there.
    services = firewall("ops1").partition("chain services")[2].partition("chain ssh")[0]
    open_to = [line.partition("proto-dst ")[2] for line in services.splitlines() if 'iifname "br-*"' in line]
    assert open_to == ['{ 4318 } iifname "br-*" accept']


@pytest.mark.skipif(shutil.which("apt-cache") is None, reason="needs apt")
def test_apt_installs_the_engine_and_does_not_upgrade_it(tmp_path: pathlib.Path) -> None:
    system = subprocess.run(["dpkg", "--print-architecture"], check=True, capture_output=True, text=True).stdout
    package = f"Package: {{}}\nVersion: {{}}\nArchitecture: {system}Maintainer: x\nDescription: x\n{{}}\n"
    (tmp_path / "status").write_text(package.format("docker.io", "26.1.5", "Status: install ok installed\n"), encoding="utf-8")
    offered = [package.format(name, "26.1.6", f"Filename: {name}.deb\nSize: 1\n") for name in ("docker.io", "runc")]
    (tmp_path / "Packages").write_text("".join(offered), encoding="utf-8")
    hold = render("docker", "etc/apt/preferences.d/60-platform-docker", "files", __docker_packages=["docker.io", "iptables"])
    for name in ("preferences", "lists/partial", "none"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "preferences/60-platform-docker").write_text(hold, encoding="utf-8")
    places = {
        "State::status": "status", "State::lists": "lists", "Cache": "cache", "Etc::sourcelist": "none/x", "Etc::sourceparts": "none",
        "Etc::preferences": "none/x", "Etc::preferencesparts": "preferences",
    }  # fmt: skip
    options = [word for name, place in places.items() for word in ("-o", f"Dir::{name}={tmp_path}/{place}")]
    ask = ["apt-cache", "policy", "docker.io", "runc", "--with-source", str(tmp_path / "Packages"), *options]
    shown = subprocess.run(ask, check=True, capture_output=True, text=True, env={"PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"}).stdout
    assert [line.split()[1] for line in shown.splitlines() if "Candidate:" in line] == ["26.1.5", "26.1.6"], shown


@pytest.mark.parametrize(("root", "passwords", "obeyed"), [("no", "no", True), ("yes", "no", False), ("without-password", "no", False), ("no", "yes", False)])
def test_an_ssh_server_that_does_not_read_its_settings_is_told_of(tmp_path: pathlib.Path, root: str, passwords: str, obeyed: bool) -> None:
    """As where /etc/ssh/sshd_config has no Include. Files that are as wanted do not hide it: the reaction is owed as long as it does not hold."""
    (tmp_path / "sshd").write_text(f"#!/bin/sh\necho permitrootlogin {root}\necho passwordauthentication {passwords}\necho usepam yes\n", encoding="utf-8")
    (tmp_path / "sshd").chmod(0o755)
    reactions = host_task("Write the host's configuration")["novacorrente.platform.files"]["reactions"]
    (reaction,) = (reaction for reaction in reactions if "holds" in reaction and "^/etc/ssh/" in reaction["paths"])
    done = {}
    for name in ("holds", "command"):
        words = [evaluate("host", word, __host_ssh_service="ssh") for word in reaction[name]]
        words[-1] = words[-1].replace("/usr/sbin/sshd", f"{tmp_path}/sshd").replace("/run/sshd", str(tmp_path)).replace("systemctl", "echo")
        done[name] = subprocess.run(words, capture_output=True, text=True, check=False)
    assert (done["holds"].returncode == 0, done["command"].returncode == 0) == (obeyed, obeyed)
    assert ("try-reload-or-restart ssh.service" in done["command"].stdout) == obeyed
    assert ("Include /etc/ssh/sshd_config.d/*.conf" in done["command"].stderr) != obeyed


@pytest.mark.parametrize(
    ("status", "update", "interrupted"),
    [
        ("installed", "tmp.i", False),
        ("installed", "0003", True),
        ("unpacked", "tmp.i", True),
        ("half-installed", "tmp.i", True),
        ("half-configured", "tmp.i", False),
    ],
)
def test_a_host_tells_that_dpkg_was_interrupted(tmp_path: pathlib.Path, status: str, update: str, interrupted: bool) -> None:
    for name, shown in {"dpkg-query": f"installed sudo\n{status} tzdata", "systemctl": ""}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\necho '{shown}'\n", encoding="utf-8")
        (tmp_path / name).chmod(0o755)
    (tmp_path / update).touch()
    script = render("host", "etc/ansible/facts.d/platform.fact", "files", platform_root=str(tmp_path)).replace("/var/lib/dpkg/updates", str(tmp_path))
    told = json.loads(subprocess.run(["sh", "-c", script], check=True, capture_output=True, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}).stdout)
    assert (told["dpkg_interrupted"], "tzdata" in told["packages"]) == (interrupted, status == "installed")
    finishes = f"{{{{ {' and '.join(host_task('Finish what dpkg was interrupted in')['when'])} }}}}"
    assert evaluate("host", finishes, ansible_facts={"ansible_local": {"platform": told}}, __host_packages=["sudo"]) == interrupted
    assert evaluate("host", finishes, ansible_facts={"ansible_local": {}}, __host_packages=["sudo"]), "a host that lost power in its first run"


def test_chrony_is_left_out_of_the_background_installation_which_cannot_remove_timesyncd():
    given = {"ansible_facts": {"virtualization_tech_guest": ["kvm"]}, "__host_packages_release": []}
    everything, first = evaluate("host", "{{ [__host_packages, __host_first_packages.names] }}", **given)
    assert set(everything) - set(first) == {"chrony"}
