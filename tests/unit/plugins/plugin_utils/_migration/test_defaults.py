# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform of an earlier format is not migrated until its inventory states the values that it runs with."""

import pytest
import yaml
from new_projects import WRITTEN, changed, new_project
from owner_system import System, copy_with_answers
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._migration import defaults, project
from ansible_collections.novacorrente.platform.plugins.plugin_utils._migration.model import Project

# What `init` of 0.6.0 wrote for a project with Redis and PostgreSQL.
INIT = {
    "platform_derive_settings": True,
    "platform_ssh_tunnel": True,
    "platform_security_profile": "standard",
    "redis_separate_databases": True,
    "platform_postgresql": True,
}
UNDERIVED = {"platform_derive_settings": None, "platform_vip": "192.0.2.100"}
ONE = {"edge": ["a"], "redis": ["a"], "postgresql": ["a"]}
FOUR = {"edge": ["a", "b"], "redis": ["b", "c", "d"]}
STATE, OUTAGES, LIGHT = "platform_state_hosts: []", "rollout_accept_outages: []", "platform_light_idle: false"


def old_project(groups, settings, **of_hosts):
    groups = {**groups, "all": sorted({host for hosts in groups.values() for host in hosts})}
    stated = {host: {**changed(INIT, settings), **of_hosts.get(host, {})} for host in groups["all"]}
    return Project(groups, build(own_sources(), groups), stated)


def refusal(path, formats):
    return project.refusal(formats, *System(path).on("node1"))


@pytest.mark.parametrize(
    ("groups", "settings", "lines"),
    [
        (ONE, {}, []),
        ({"edge": ["a"]}, {"redis_separate_databases": None, "platform_postgresql": None}, []),
        (ONE, {"redis_separate_databases": None}, ["redis_separate_databases: false"]),
        (ONE, {"platform_security_profile": None}, ["platform_security_profile: basic"]),
        (ONE, {"platform_ssh_tunnel": None}, ["platform_ssh_tunnel: false"]),
        (ONE, {"platform_canary_seconds": 300}, ["platform_canary_requests: 0"]),
        (ONE, {"rollout_gate_healthy_time": 30, "platform_canary_requests": 20}, []),
        (ONE, UNDERIVED, [STATE, LIGHT, OUTAGES]),
        (ONE, {**UNDERIVED, "platform_derive_settings": "no"}, [STATE, LIGHT, OUTAGES]),
        (ONE, {**UNDERIVED, "platform_derive_settings": "{{ mine }}"}, []),
        (ONE, {"platform_derive_settings": None}, []),
        (ONE, {**WRITTEN, "platform_derive_settings": None}, []),
        (FOUR, UNDERIVED, [STATE]),
        ({"redis": ["a", "b", "c"]}, {"platform_derive_settings": None}, [STATE, LIGHT, 'platform_vip: ""']),
    ],
)
def test_it_asks_for_the_values_that_would_change(groups, settings, lines):
    assert defaults.refusal(old_project(groups, settings)).splitlines()[1:] == lines
    assert defaults.refusal(old_project(groups, settings | (yaml.safe_load("\n".join(lines)) or {}))) == ""


def test_a_value_that_some_hosts_state_is_asked_of_the_others():
    strict = {"platform_security_profile": "strict"}
    found = old_project(FOUR, {"platform_security_profile": None}, a=strict, b=strict)
    assert defaults.missing_lines(found) == ["platform_security_profile: basic  # Only for c, d."]


@pytest.mark.parametrize("switch", [None, False])
def test_the_users_own_servers_get_no_postgresql(switch):
    said = defaults.refusal(old_project({**FOUR, "postgresql": ["own"]}, {"platform_postgresql": switch}))
    assert "PostgreSQL on own of the group" in said and "rename the group" in said


@pytest.mark.parametrize("hosts", ["", "thirteen-hosts.yml"])
def test_prod_needs_no_edit(tmp_path, hosts):
    system = System(copy_with_answers(tmp_path, hosts=hosts))
    assert project.refusal({"any": 6}, *system.on(system.groups["all"][0])) == ""


def test_only_a_platform_that_is_not_migrated_is_asked_and_the_printed_lines_go_on(tmp_path):
    settings = {"platform_vip": "192.0.2.100", "redis_separate_databases": None}
    path, edited = (new_project(tmp_path / name, settings, services="redis") for name in "ab")
    assert refusal(path, {"node1": 0}) == refusal(path, {"node1": 7}) == ""
    _head, _, lines = refusal(path, {"node1": 6}).partition("\n")
    assert len(yaml.safe_load(lines)) == 6
    write_files(edited, {"group_vars/all/kept.yml": lines})
    assert refusal(edited, {"node1": 6}) == ""


@pytest.mark.parametrize(
    ("services", "settings", "is_refused"),
    [
        ("redis", {}, False),
        ("redis", {"redis_separate_databases": False}, False),
        ("redis", {"redis_separate_databases": None}, True),
        ("postgresql", {"redis_separate_databases": None}, False),
    ],
)
def test_a_recovery_on_empty_hosts_needs_to_know_where_the_keys_are(tmp_path, services, settings, is_refused):
    answer = project.check_recovery(*System(new_project(tmp_path, settings, services=services)).on("node1"))
    assert "set redis_separate_databases: false" in answer["msg"] if is_refused else answer == {}
