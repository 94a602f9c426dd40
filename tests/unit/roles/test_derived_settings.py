# SPDX-License-Identifier: GPL-3.0-or-later
"""What the settings that follow from the hosts give to roles, plays and plugins."""

import re

import pytest
from ansible.template import Templar, trust_as_template
from new_projects import OPEN, THREE, WRITTEN, new_project
from templates import LOADER, REPOSITORY, evaluate, inventory, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import addresses, hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import load_roles, read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan

STORES = ("postgresql", "mongodb", "redis", "neo4j", "minio")
NODES = ["node1", "node2", "node3"]
VIP = "192.0.2.100"
SECRETS = {
    name: f"the-secret-{name}"
    for role in load_roles(str(REPOSITORY / "roles")).values()
    for name, option in role.options.items()
    if option.get("no_log") and name not in read_yaml(f"{role.path}/defaults/main.yml")
}


@pytest.fixture
def project(tmp_path_factory):
    def read(settings=None, groups=None, **answers):
        root = tmp_path_factory.mktemp("project")
        return inventory(new_project(root, {**SECRETS, **(settings or {})}, groups, **answers))

    return read


def release_of(role, of):
    """All templates are rendered in one call, which takes most of its time for the variables."""
    folder = REPOSITORY / "roles" / role / "templates"
    texts = {str(path.relative_to(folder)): path.read_text() for path in sorted(folder.glob("release/**/*.j2"))}
    whole = "\n=====\n".join(texts.values())
    whole = re.sub(r"{% include '(.+?)' %}", lambda match: (folder / match[1]).read_text(), whole)
    return dict(zip(texts, evaluate(role, whole, of).split("=====\n"), strict=True))


def public_rules(of):
    text = render("host", "etc/nftables.d/platform.nft", "network", of=of)
    return re.findall(r"proto-dst \{ (.*) \}(?: ct original ip daddr (\S+))? goto public", text)


def test_a_project_that_loses_its_written_settings_keeps_its_files(project):
    old = project(WRITTEN, services=",".join(STORES))
    new = project(services=",".join(STORES))
    for role in ("edge", *STORES):
        assert release_of(role, new) == release_of(role, old)
    for role, path, tree in [
        ("host", "etc/nftables.d/platform.nft", "network"),
        ("prometheus", "etc/prometheus/platform/prometheus.yml", "files"),
        ("edge", "keepalived/address.conf", "live"),
    ]:
        assert render(role, path, tree, of=new) == render(role, path, tree, of=old)
    for role, text in [
        ("probe", "{{ probe_address }}"),
        ("prometheus", "{{ prometheus_uptime_address }}"),
        ("rollout", "{{ rollout_accept_outages | sort }}"),
        ("tls", "{{ [platform_state_hosts, __tls_described] }}"),
    ]:
        assert evaluate(role, text, new) == evaluate(role, text, old)


@pytest.mark.parametrize(
    ("hosts", "settings", "expected"),
    [
        ("192.0.2.1", {}, [LOCAL_VIP, ["node1"], True]),
        (THREE, {}, [LOCAL_VIP, ["node3", "node1", "node2"], True]),
        (f"{THREE},192.0.2.4", {}, [LOCAL_VIP, ["node4", "node1", "node2"], False]),
        (THREE, {"platform_vip": VIP, "platform_state_hosts": [], "platform_light_idle": False}, [VIP, [], False]),
    ],
)
def test_roles_plays_and_plugins_get_the_same(project, hosts, settings, expected):
    of = project(settings, hosts=hosts)
    assert evaluate("platform", "{{ [platform_vip, platform_state_hosts, platform_light_idle] }}", of) == expected
    variables = {**of[1]["node1"], "hostvars": of[1]}
    templar = Templar(LOADER, variables)
    value = Inventory(variables, templar).value
    assert [
        value("platform_vip", ""),
        value("platform_state_hosts", []),
        value("platform_light_idle", False),
    ] == expected
    in_a_play = trust_as_template("{{ lookup('novacorrente.platform._hosts', 'state hosts') }}")
    assert templar.template(in_a_play) == expected[1]


def test_a_tier_with_several_members_has_no_accepted_outage(project):
    of = project(hosts=THREE, services="redis,neo4j")
    assert evaluate("rollout", "{{ rollout_accept_outages }}", of) == ["neo4j", "edge"]


@pytest.mark.parametrize(
    ("settings", "own"),
    [
        ({}, ["80, 443"]),
        ({"host_firewall_extra_rules": [OPEN]}, ["80, 443"]),
        ({**WRITTEN, "host_firewall_extra_rules": None}, ["80, 443"]),
        ({"host_firewall_extra_rules": [{"tier": "all", "ports": [443], "networks": ["203.0.113.0/24"]}]}, ["80"]),
        ({"platform_vip": VIP}, []),
    ],
)
def test_the_local_address_opens_the_own_one_once(project, settings, own):
    assert [ports for ports, address in public_rules(project(settings)) if not address] == own


@pytest.mark.parametrize(
    ("settings", "records", "off", "expected"),
    [
        ({}, [], [], "192.0.2.1"),
        ({}, [], ["node1"], "192.0.2.2"),
        ({}, ["192.0.2.3"], [], "192.0.2.3"),
        ({}, ["192.0.2.3"], ["node3"], "192.0.2.1"),
        ({"platform_vip": VIP}, ["192.0.2.1"], [], VIP),
        ({"platform_vip": VIP, "host_firewall_extra_rules": [OPEN]}, ["192.0.2.1"], [], "192.0.2.1"),
        ({"platform_vip": VIP, "host_firewall_extra_rules": [OPEN]}, ["192.0.2.1", VIP], [], VIP),
        ({"platform_vip": VIP, "host_firewall_extra_rules": [OPEN]}, ["203.0.113.9"], [], VIP),
    ],
)
def test_the_probe_asks_where_visitors_do(project, monkeypatch, settings, records, off, expected):
    of = project(settings, {"edge": NODES}, hosts=THREE)
    monkeypatch.setattr(addresses.socket, "getaddrinfo", lambda *_words: [(0, 0, 0, "", (each, 0)) for each in records])
    monkeypatch.setattr(hosts_off, "names", lambda: off)
    assert evaluate("probe", "{{ probe_address }}", of) == expected


@pytest.mark.parametrize(("edge", "expected"), [(NODES, "192.0.2.3"), (["node2", "node1"], "192.0.2.2")])
def test_prometheus_asks_its_own_host_if_that_has_an_edge(project, edge, expected):
    of = project(groups={"edge": edge}, hosts=THREE)
    assert evaluate("prometheus", "{{ prometheus_uptime_address }}", of) == expected


@pytest.mark.parametrize("settings", [{}, {"platform_vip": VIP}])
def test_one_edge_host_gets_an_address_and_peers_by_a_reload(project, settings):
    small = {"platform_small_monitoring": True, "platform_observability": None}
    groups = {"edge": NODES, **{group: ["node1"] for group in ("ops", "registry", "prometheus", "backup")}}
    grown = project({**small, **settings}, groups, hosts=THREE)
    one, three = release_of("edge", project()), release_of("edge", grown)
    assert [name for name in one if one[name] != three[name] and not re.search("/(nginx|haproxy)/", name)] == []
    assert ("192.0.2.2" in render("edge", "keepalived/peers.conf", "live", of=grown)) == bool(settings)


@pytest.mark.parametrize(
    ("settings", "state", "is_outage"),
    [({}, "changed", True), ({}, "reload", False), ({"platform_vip": VIP}, "changed", False)],
)
def test_the_plan_announces_that_no_host_takes_over_a_local_address(project, settings, state, is_outage):
    catalog = evaluate("platform", "{{ __platform_catalog }}", project(settings, {"edge": NODES}, hosts=THREE))
    members = {"edge": {host: {"state": state} for host in NODES}}
    found = plan(catalog, members, {"edge": {"verdict": "pass", "margin": 2}}, {}, {})
    edge = found["tiers"]["edge"]
    assert (found["refused"], edge["unavailable"], "that host's address" in edge["outage"]) == (
        [],
        is_outage,
        is_outage,
    )
